name: partition-leader
version: 2
summary: The node that leads is cut off from the others and from clients for a while, and comes back
source: 'Alquraan, Takruri, Alfatafta, Al-Kiswany, "An Analysis of Network-Partitioning Failures in Cloud Systems", OSDI 2018, which found that most of 136 failures take no more than one node that is isolated'
description: |
  A cable that is pulled, or a switch that dies. Unlike one that is killed, the leader
  closes no connection: the others and the clients have only their timeouts to notice
  it by, and it believes for a while that it still leads. When it comes back it must have
  acknowledged nothing that the others do not know, which --verify linearizable checks.
  The nodes live on hosts of a network on this machine (docs/network.md).
params:
  lasts:
    default: 25%
    help: how long the partition lasts, such as 5s, or a share of the duration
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
      - {do: partition, to: leader, at: 25%, for: $lasts}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
