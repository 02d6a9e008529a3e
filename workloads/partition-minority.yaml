name: partition-minority
version: 3
summary: The largest minority is partitioned from the other nodes; clients can reach all nodes
source: 'Jepsen (github.com/jepsen-io/jepsen), whose nemesis partition-random-halves cuts the links between two halves of the nodes'
description: |
  The cluster splits in two, with clients on both sides. The leader stays with the
  majority; partition-leader cuts it off instead. Clients of the minority cannot write,
  and must detect this and switch to another node. Whether they can read, and how stale
  the data is, depends on the consistency level (--reads). The nodes run in an emulated
  network on this machine (docs/guides/hardware.md).
nodes: 3
params:
  lasts:
    default: failover
    help: how long the partition lasts; failover means until the phase ends, which waits up to 30s for writes to resume, or as in failover:2m. It also takes a time such as 5s, or a percentage of the duration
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
    help: the least time for which the mix is measured; the fault is injected after a quarter of it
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
      - {do: partition, to: followers, from: nodes, at: 25%, for: $lasts}
answers:
  question: What do clients notice when a minority is cut off?
  chart: timeline
  figures: [outage, recovery]
  phases: [load]
