name: follower-kill
version: 2
summary: A follower is killed while all threads read and set shared keys
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper", USENIX ATC 2010, figure 8, whose first two events are the failure and recovery of a follower'
description: |
  Measures the impact of a follower crash on clients. The cluster stays available, so
  the impact comes from the clients that were connected to the follower and from its
  catch-up after the restart.
params:
  down:
    default: 25%
    help: how long the node is down, such as 5s, or a percentage of the duration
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
      - {do: kill, to: follower, at: 25%, for: $down}
answers:
  question: What do clients notice when a follower crashes?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
