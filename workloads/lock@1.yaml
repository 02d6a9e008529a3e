name: lock
version: 1
summary: All threads acquire shared locks and release them immediately
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.4, simple locks without herd effect'
description: |
  Measures how fast a contended lock passes from thread to thread. A thread creates an
  ephemeral sequential key and holds the lock once the key before it is gone, so a
  release wakes only one waiter. The lock operation lasts from the request until the
  lock is held, including all waiting; unlock is the deletion.
params:
  locks:
    default: 1
    help: number of locks; each operation acquires one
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
answers:
  question: How fast do threads get a contended lock?
  chart: sweep
  over: threads
  figures: [throughput, p50, p99]
