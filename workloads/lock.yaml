name: lock
version: 3
summary: Threads acquire shared locks, hold them and release them
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.4, simple locks without herd effect'
description: |
  Measures how fast a contended lock passes from thread to thread or, with a rate, how
  long an application waits for its locks. It uses the store's native lock if the driver
  has one. Otherwise it uses the generic recipe, as version 1 does for all stores: a
  thread creates an ephemeral sequential key and waits until the key before it is gone.
  The output says which. The lock operation lasts until the lock is held, including all
  waiting; unlock is the release. The time for which a thread holds its lock is in neither.
params:
  locks:
    default: 1
    help: number of locks; each operation acquires one
  hold:
    default: 0s
    help: how long each lock is held
  rate:
    default: 0
    help: locks per second, across all threads; 0 means as many as possible
  duration:
    default: 5s
    help: how long the locks are contended
  warmup:
    default: auto
    help: how long the mix runs before the measurement
threads: auto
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
    native: true
    hold: $hold
    rate: $rate
    arrivals: poisson
    for: $warmup
  - name: contend
    mix: {lock: 1}
    native: true
    hold: $hold
    rate: $rate
    arrivals: poisson
    for: $duration
answers:
  question: How fast do threads get a contended lock?
  chart: sweep
  over: threads
  values: [1, 10, 30]
  figures: [throughput, p50, p99]
