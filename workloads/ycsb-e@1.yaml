name: ycsb-e
version: 1
summary: Mostly directory lists, with some inserts
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload E
description: |
  An approximation of YCSB's short-scan core workload. The operations that all drivers
  share include no scan with a start key and a length, so this workload lists one
  directory of a tree instead. A list returns key names (ten, as the keys are spread
  over 100 directories) without values, and scan lengths do not vary. Each record is a
  single value here, so there are no reads or updates of individual fields.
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
    default: 1s
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: zipfian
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
