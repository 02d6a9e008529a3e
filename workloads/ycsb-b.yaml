name: ycsb-b
version: 2
summary: Mostly reads, some updates, of few popular keys
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload B
description: |
  The read-mostly one of YCSB's core workloads, such as tags of photos.
  A record is one value here: reads and updates of single fields are left out.
params:
  keys:
    default: 1000
    help: records
  size:
    default: 1000
    help: bytes of a record; the source has 10 fields of 100 bytes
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
    mix: {get: 95, set: 5}
    for: $warmup
  - name: mix
    mix: {get: 95, set: 5}
    for: $duration
