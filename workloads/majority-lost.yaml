name: majority-lost
version: 2
summary: A majority of the nodes is killed at once, and comes back
source: 'etcd, "Failure modes" (etcd.io/docs/v3.5/op-guide/failures), section majority failure'
description: |
  How a store takes it that it cannot write any more, and how soon it does again once
  a majority is back. No write can succeed in between; whether reads do depends on
  what they promise (--reads). What was acknowledged before must be there afterwards,
  which is checked as in every run.
params:
  down:
    default: 25%
    help: how long the nodes are away, such as 5s, or a share of the duration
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
    default: 20s
    help: how long the mix is measured; the fault comes after a quarter of it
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
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
