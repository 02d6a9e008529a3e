name: rolling-restart
version: 2
summary: One node after the other is stopped and started again, as for an upgrade
source: 'etcd, "Upgrade etcd from 3.4 to 3.5" (etcd.io/docs/v3.5/upgrades/upgrade_3_5), which stops and replaces the servers one by one'
description: |
  What an upgrade costs the clients of a store, which should cost them nothing. Each
  node is asked to end, so that a leader can hand over first where the store has that,
  and started again. There are six restarts, on three nodes two of each.
params:
  down:
    default: 1%
    help: how long each node is away, such as 2s, or a share of the duration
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
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
