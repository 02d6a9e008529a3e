name: majority-lost
version: 2
summary: A majority of the nodes is killed simultaneously and later restarted
source: 'etcd, "Failure modes" (etcd.io/docs/v3.5/op-guide/failures), section majority failure'
description: |
  Measures how a store behaves without a quorum, and how long it accepts no write. The
  outage includes the time for which the nodes are down. Whether reads succeed depends
  on their consistency level (--reads). As in every run, benchctl verifies that
  acknowledged writes survive.
params:
  down:
    default: 25%
    help: how long the nodes are down, such as 5s, or a percentage of the duration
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
    default: 20s
    help: how long the mix is measured; the fault is injected after a quarter of it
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
      - {do: kill, to: majority, at: 25%, for: $down}
answers:
  question: How long do writes stop when a majority is down for a while?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
