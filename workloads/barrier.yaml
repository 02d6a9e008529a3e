name: barrier
version: 2
summary: All threads meet at double barriers, one after the other
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, table 3, which measures double barriers with growing numbers of clients'
description: |
  How long it takes until a whole group has entered, and until it has left. Each
  thread creates an ephemeral key; who sees that all are there opens the barrier
  for the others. To leave, each deletes its key and waits until the folder is
  empty. The time until all are there is that of the slowest thread: it grows with
  --threads, as every thread lists the folder.
params:
  duration:
    default: 5s
    help: how long barriers are passed; the one under way then is passed to its end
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
answers: {figures: [throughput, p50, p99]}
