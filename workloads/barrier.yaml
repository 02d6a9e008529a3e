name: barrier
version: 3
summary: All threads repeatedly enter and leave a double barrier
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, table 3, which measures double barriers with growing numbers of clients'
description: |
  Measures how long a group takes to enter and leave a barrier. Each thread creates an
  ephemeral key, and the thread that sees all keys opens the barrier. To leave, each
  thread deletes its key and waits until the directory is empty. Entry time is set by
  the slowest thread and grows with --threads, because every thread lists the directory.
params:
  duration:
    default: 5s
    help: how long barriers are measured; a barrier in progress is completed
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: thread
values:
  size: 8
phases:
  - name: warm-up
    warmup: true
    mix: {barrier-enter: 1}
    for: $warmup
  - name: meet
    mix: {barrier-enter: 1}
    for: $duration
answers:
  question: How fast does a given number of threads pass a barrier?
  chart: sweep
  over: threads
  values: [2, 10, 30]
  figures: [throughput, p50, p99]
