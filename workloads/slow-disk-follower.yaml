name: slow-disk-follower
version: 3
summary: A follower's disk is temporarily slow
source: 'Do, Hao, Leesatapornwongsa, Patana-anake, Gunawi, "Limplock: Understanding the Impact of Limpware on Scale-Out Cloud Systems", SoCC 2013, which slows disks and links of ZooKeeper among others'
description: |
  Measures the impact of a slow but working disk on a follower. It should have none,
  because a majority is as fast as before. slow-disk-leader injects the same fault into
  the leader.
nodes: 3
params:
  by:
    default: 100ms
    help: latency added to each fsync
  lasts:
    default: 100%
    help: how long the disk is slow, such as 2s, or a percentage of the duration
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
    default: 5s
    help: how long the mix is measured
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
      - {do: slow-disk, by: $by, to: follower, at: 0s, for: $lasts}
answers:
  question: Does a slow disk on a follower hold up the writes?
  chart: sweep
  over: by
  values: [1ms, 100ms]
  figures: [throughput, p99]
