name: put-then-get
version: 1
summary: Overwrites and then reads shared keys, with each store's usual requests
source: the put and range commands of etcd's benchmark tool
description: |
  Measures writes and reads separately, on a cluster that was warmed up with both. A write
  is unconditional, as in etcd's Put and ZooKeeper's setData. Keys are created before the
  measurement and chosen uniformly, and each thread has one request in flight.
params:
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 5s
    help: how long writes and reads are each measured
  warmup:
    default: auto
    help: how long both run before the measurement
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
    mix: {get: 1, put: 1}
    for: $warmup
  - name: writes
    mix: {put: 1}
    for: $duration
  # A JVM compiles some code again when the writes stop.
  - name: read-warm-up
    warmup: true
    mix: {get: 1}
    for: 250ms
  - name: reads
    mix: {get: 1}
    for: $duration
answers:
  question: How fast are writes, and how fast are reads?
  chart: bars
  figures: [throughput, p50, p99]
