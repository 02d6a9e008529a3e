name: disk-full
version: 3
summary: The leader's disk is temporarily full
source: 'Ganesan, Alagappan, Arpaci-Dusseau, Arpaci-Dusseau, "Redundancy Does Not Imply Fault Tolerance", FAST 2017, which lets writes of single nodes fail'
description: |
  Tests whether one full disk stops a cluster whose other nodes have free space. The
  node's files cannot grow. A store notices that only once it has used up the space that it
  preallocated, so the values are large. A node that exited is restarted when space is available again.
nodes: 3
params:
  lasts:
    default: failover
    help: how long the disk is full; failover means until the phase ends, which waits up to 30s for writes to resume, or as in failover:2m. It also takes a time such as 5s, or a percentage of the duration
  reads:
    default: 50
    help: percentage of reads; the rest are sets
  keys:
    default: 100
    help: number of shared keys
  size:
    default: 65536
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
      - {do: full-disk, to: leader, at: 25%, for: $lasts}
answers:
  question: Does a full disk on the leader stop the cluster?
  chart: timeline
  figures: [outage, recovery]
  phases: [load]
