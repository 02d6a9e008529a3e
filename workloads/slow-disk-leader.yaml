name: slow-disk-leader
version: 2
summary: The disk of the leader is slow for a while
source: 'Do, Hao, Leesatapornwongsa, Patana-anake, Gunawi, "Limplock: Understanding the Impact of Limpware on Scale-Out Cloud Systems", SoCC 2013, which slows disks and links of ZooKeeper among others'
description: |
  What clients notice of a disk that limps, and does not fail, where it hurts most: a write
  is acknowledged when a majority has it, and some leaders wait for their own disk.
  slow-disk-follower is the same elsewhere.
params:
  by:
    default: 100ms
    help: how much longer each fsync takes
  lasts:
    default: 25%
    help: how long the disk is slow, such as 5s, or a share of the duration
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
      - {do: slow-disk, by: $by, to: leader, at: 25%, for: $lasts}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
