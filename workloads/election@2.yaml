name: election
version: 2
summary: All threads campaign in one election; each winner resigns immediately
source: the recipe for leader election of the ZooKeeper documentation, "ZooKeeper Recipes and Solutions"
description: |
  Measures leadership handover, from when a leader starts to resign until its successor
  knows that it leads. Each candidate waits only for its predecessor. With one thread
  there is no handover, so only the campaign is measured. It uses the store's native
  election if the driver has one. Otherwise it uses the generic recipe, as version 1
  does for all stores. The output says which.
params:
  duration:
    default: 5s
    help: how long elections are measured
  warmup:
    default: auto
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
    native: true
    for: $warmup
  - name: hand-over
    mix: {election: 1}
    native: true
    for: $duration
answers:
  question: How fast does leadership pass to the next candidate?
  chart: bars
  figures: [throughput, p50, p99]
  ops: [election]
