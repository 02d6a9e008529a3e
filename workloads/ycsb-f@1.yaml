name: ycsb-f
version: 1
summary: Half reads and half read-modify-writes, skewed to popular keys
source: workload F of the core workloads that YCSB ships (Cooper et al., "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, has A to E)
description: |
  YCSB's read-modify-write core workload, which models a user database. Here the write
  is conditional and is retried on conflict, whereas YCSB writes unconditionally. Each
  record is a single value here, so there are no reads or updates of individual fields.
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
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {get: 50, read-modify-write: 50}
    for: $warmup
  - name: mix
    mix: {get: 50, read-modify-write: 50}
    for: $duration
answers:
  question: How fast is YCSB F, with half read-modify-writes?
  chart: bars
