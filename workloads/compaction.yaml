name: compaction
version: 2
summary: Compaction and defragmentation under a write load
source: 'etcd, "Maintenance" (etcd.io/docs/v3.5/op-guide/maintenance), sections history compaction and defragmentation'
description: |
  Measures the impact of maintenance on clients. Compaction runs concurrently with
  requests, while defragmentation blocks the node. Needs three nodes. The work grows
  with the amount written, so use a longer --duration or larger values to increase it.
params:
  reads:
    default: 20
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 30s
    help: how long the mix is measured; a maintenance operation starts after each quarter of it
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
    faults:
      - {do: compact, at: 25%}
      - {do: defragment, to: leader, at: 50%}
      - {do: defragment, to: follower, at: 75%}
answers:
  question: Do compaction and defragmentation interrupt clients?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
