name: ycsb-f
version: 2
summary: Half reads, half read-modify-writes, of few popular keys
source: workload F of the core workloads that YCSB ships (Cooper et al., "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, has A to E)
description: |
  The one of YCSB's core workloads in which records are read, changed and written
  back, such as a database of users. Here the write is on condition that nobody
  else has written since, and begins again if somebody has; YCSB writes blindly.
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
    mix: {get: 50, read-modify-write: 50}
    for: $warmup
  - name: mix
    mix: {get: 50, read-modify-write: 50}
    for: $duration
