name: read-write
version: 2
summary: Reads and sets on shared keys, with a configurable read percentage
source: Hunt, Konar, Junqueira, Reed, "ZooKeeper", USENIX ATC 2010, figure 5, which sweeps the share of reads
description: |
  Measures how throughput and latency change from a write-only to a read-only load. Keys
  are created before the measurement and chosen uniformly. The source keeps 100 requests
  in flight for each of 250 clients; here each thread has one.
params:
  reads:
    default: 50
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 1024
    help: value size in bytes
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
answers:
  question: How fast is the store at a given share of reads?
  chart: sweep
  over: reads
