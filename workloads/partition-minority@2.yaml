name: partition-minority
version: 2
summary: The largest minority is partitioned from the other nodes; clients can reach all nodes
source: 'Jepsen (github.com/jepsen-io/jepsen), whose nemesis partition-random-halves cuts the links between two halves of the nodes'
description: |
  The cluster splits in two, with clients on both sides. Clients of the minority cannot
  write, and must detect this and switch to another node. Whether they can read, and how
  stale the data is, depends on the consistency level (--reads). The nodes run in an
  emulated network on this machine (docs/guides/hardware.md).
params:
  lasts:
    default: 25%
    help: how long the partition lasts, such as 5s, or a percentage of the duration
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
      - {do: partition, to: minority, from: nodes, at: 25%, for: $lasts}
answers:
  question: What do clients notice when a minority is cut off?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
