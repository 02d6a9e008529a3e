name: distance
version: 2
summary: All threads read and set the same keys, on nodes that are near or far from each other
source: 'etcd, "Tuning" (etcd.io/docs/v3.5/tuning), section time parameters, by which the round trip between members decides on heartbeats and elections'
description: |
  What it costs to spread a store over racks, zones or regions. A write waits for a
  majority, which is one round trip between nodes at least; whether a read waits for
  anybody depends on what it promises (--reads). Sweep the distance with --nodes 3
  --distance 0s,500us,2ms,10ms. The load is near to all nodes. From about 50 ms on the
  store's heartbeats and election timeouts have to be longer than they are by default.
params:
  reads:
    default: 50
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 100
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
  - name: load
    mix: {get: $reads, set: rest}
    for: $duration
answers: {figures: [p50, p99, throughput], phases: [load]}
