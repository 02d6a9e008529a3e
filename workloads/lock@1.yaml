name: lock
version: 1
summary: All threads take the same locks, and give them back at once
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.4, simple locks without herd effect'
description: |
  How fast a contended lock goes from hand to hand. A thread creates an ephemeral
  numbered key, waits until the one before it is gone, and then holds the lock;
  each waits for one other only, so that a release wakes one. lock lasts from the
  request until the lock is held, all waiting included; unlock is the deletion.
params:
  locks:
    default: 1
    help: locks, of which each operation takes one
  duration:
    default: 5s
    help: how long the locks are contended
  warmup:
    default: 1s
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: uniform
  count: $locks
values:
  size: 8
phases:
  - name: warm-up
    warmup: true
    mix: {lock: 1}
    for: $warmup
  - name: contend
    mix: {lock: 1}
    for: $duration
answers: {figures: [throughput, p50, p99]}
