name: read-write
version: 2
summary: All threads read and set the same keys, in shares that a parameter sets
source: Hunt, Konar, Junqueira, Reed, "ZooKeeper", USENIX ATC 2010, figure 5, which sweeps the share of reads
description: |
  How throughput and latency change between a load of writes only and one of
  reads only. The keys exist before the measurement and are chosen uniformly.
  The source keeps 100 requests of each of 250 clients outstanding; here each
  thread has one.
params:
  reads:
    default: 50
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 1024
    help: bytes of a value
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: uniform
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
    mix: {get: $reads, set: rest}
    for: $warmup
  - name: mix
    mix: {get: $reads, set: rest}
    for: $duration
