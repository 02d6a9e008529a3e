name: ycsb-c
version: 2
summary: Reads only, skewed to popular keys
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload C
description: |
  YCSB's read-only core workload, which models a user profile cache. Each record is a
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
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: scrambled-zipfian
  count: $keys
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {get: 1}
    for: $warmup
  - name: mix
    mix: {get: 1}
    for: $duration
answers:
  question: How fast is YCSB C, with only reads?
  chart: bars
