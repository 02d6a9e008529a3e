name: distance
version: 2
summary: Reads and sets on shared keys, with emulated round-trip times between nodes
source: 'etcd, "Tuning" (etcd.io/docs/v3.5/tuning), section time parameters, by which the round trip between members decides on heartbeats and elections'
description: |
  Measures the cost of spreading a cluster over racks, zones or regions. A write waits
  for a majority, which takes at least one round trip between nodes. Whether a read also
  waits depends on its consistency level (--reads). Sweep the round-trip time with
  --nodes 3 --distance 0s,500us,2ms,10ms. No delay is added between clients and nodes.
  From about 50 ms, raise the store's heartbeat interval and election timeout above
  their defaults.
params:
  reads:
    default: 50
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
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
  - name: load
    mix: {get: $reads, set: rest}
    for: $duration
answers:
  question: How long do reads and writes take between distant nodes?
  chart: bars
  figures: [p50, p99, throughput]
  phases: [load]
