name: election
version: 1
summary: All threads campaign in one election; each winner resigns immediately
source: the recipe for leader election of the ZooKeeper documentation, "ZooKeeper Recipes and Solutions"
description: |
  Measures leadership handover, from when a leader starts to resign until its successor
  knows that it leads. Each candidate waits only for its predecessor. With one thread
  there is no handover, so only the campaign is measured.
params:
  duration:
    default: 5s
    help: how long elections are measured
  warmup:
    default: 1s
    help: how long the mix runs before the measurement
keys:
  space: shared
  count: 1
values:
  size: 8
phases:
  - name: warm-up
    warmup: true
    mix: {election: 1}
    for: $warmup
  - name: hand-over
    mix: {election: 1}
    for: $duration
answers:
  question: How fast does leadership pass to the next candidate?
  chart: bars
  figures: [throughput, p50, p99]
  ops: [election]
