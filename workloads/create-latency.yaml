name: create-latency
version: 3
summary: Each thread creates keys with 1 KiB values, one at a time
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, table 2, which has 1, 10 and 20 workers create on 3 to 9 servers'
description: |
  Measures create latency and throughput as threads are added. The source also adds
  nodes (--threads 1,10,20 --nodes 3,5,7), and deletes each key asynchronously; this
  workload keeps the keys.
params:
  size:
    default: 1024
    help: value size in bytes
  duration:
    default: 5s
    help: how long creation is measured
  warmup:
    default: auto
    help: how long keys are created before the measurement
keys:
  space: thread
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create: 1}
    for: $warmup
  - name: create
    mix: {create: 1}
    for: $duration
answers:
  question: How long does a create take with a given number of threads?
  chart: sweep
  over: threads
  values: [1, 10, 20]
  figures: [p50, throughput, p99]
