name: follower-kill
version: 2
summary: A node that does not lead is killed while all threads read and set the same keys
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper", USENIX ATC 2010, figure 8, whose first two events are the failure and recovery of a follower'
description: |
  What clients notice of the death of a node that does not lead. The store goes on
  with the others: what is left are the clients that were connected to it, and the
  work of bringing it up to date when it is back.
params:
  down:
    default: 25%
    help: how long the node is away, such as 5s, or a share of the duration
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
      - {do: kill, to: follower, at: 25%, for: $down}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
