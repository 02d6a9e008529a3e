name: ycsb-e
version: 2
summary: Mostly directory lists, with some inserts
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload E
description: |
  An approximation of YCSB's workload E, which scans 1 to 100 records with their values,
  starting at a chosen key. Some stores have such a scan (etcd's Range), but others do
  not, so the operations that all drivers share include none. This workload lists one
  directory of a tree instead, which returns the names of its keys (ten at first)
  without values. Each record is a single value here, so there are no reads or updates
  of individual fields.
params:
  keys:
    default: 1000
    help: records
  size:
    default: 1000
    help: record size in bytes; YCSB uses 10 fields of 100 bytes
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: scrambled-zipfian
  count: $keys
  depth: 1
  fan-out: 100
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {list: 95, create: 5}
    for: $warmup
  - name: mix
    mix: {list: 95, create: 5}
    for: $duration
answers:
  question: How fast is YCSB E, which mostly lists directories?
  chart: bars
