name: ycsb-d
version: 2
summary: Mostly reads of the newest keys, with some inserts
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload D
description: |
  YCSB's read-latest core workload, which models status updates. Each thread ranks keys
  by age: its own inserts are the newest, followed by the keys of the fill phase. It
  does not read keys inserted by other threads, because it cannot know whether they
  exist yet. Each record is a single value here, so there are no reads or updates of
  individual fields.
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
  choose: latest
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
    mix: {get: 95, create: 5}
    for: $warmup
  - name: mix
    mix: {get: 95, create: 5}
    for: $duration
answers:
  question: How fast is YCSB D, which reads the newest keys?
  chart: bars
