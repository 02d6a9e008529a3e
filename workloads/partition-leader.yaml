name: partition-leader
version: 3
summary: The leader is temporarily partitioned from the other nodes and from clients
source: 'Alquraan, Takruri, Alfatafta, Al-Kiswany, "An Analysis of Network-Partitioning Failures in Cloud Systems", OSDI 2018, which found that most of 136 failures take no more than one node that is isolated'
description: |
  Simulates a pulled cable or a failed switch. Unlike a killed leader, a partitioned
  leader closes no connections, so nodes and clients notice only through timeouts, and
  for a while it believes that it is still the leader. It must not acknowledge writes
  that the other nodes do not have; --verify linearizable checks this. The nodes run in
  an emulated network on this machine (docs/guides/hardware.md).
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
      - {do: partition, to: leader, at: 25%, for: $lasts}
answers:
  question: How long do writes stop when the leader is cut off?
  chart: timeline
  figures: [outage, recovery]
  phases: [load]
