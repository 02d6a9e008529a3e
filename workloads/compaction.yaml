name: compaction
version: 2
summary: The history is compacted and nodes are defragmented, under a load of writes
source: 'etcd, "Maintenance" (etcd.io/docs/v3.5/op-guide/maintenance), sections history compaction and defragmentation'
description: |
  What clients notice of the upkeep that a store with a history needs: the compaction,
  which runs beside them, and the defragmentation, in which a node answers nobody. It
  needs three nodes. The more was written before, the more there is to do: give it a
  longer --duration or larger values.
params:
  reads:
    default: 20
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 30s
    help: how long the mix is measured; something is done after each quarter of it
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
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
