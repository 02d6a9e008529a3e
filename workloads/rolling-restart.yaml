name: rolling-restart
version: 2
summary: Nodes are restarted one at a time, as in a rolling upgrade
source: 'etcd, "Upgrade etcd from 3.4 to 3.5" (etcd.io/docs/v3.5/upgrades/upgrade_3_5), which stops and replaces the servers one by one'
description: |
  Measures the impact of a rolling upgrade on clients, which ideally is none. Each node
  is shut down gracefully, so that a leader can transfer leadership if the store
  supports it, and then restarted. There are six restarts, or two per node in a
  three-node cluster.
params:
  down:
    default: 1%
    help: how long each node is down, such as 2s, or a percentage of the duration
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
    default: 60s
    help: how long the mix is measured; a node is stopped after each 15 % of it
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
      - {do: stop, to: each, every: 15%, for: $down}
answers:
  question: What do clients notice of a rolling restart?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
