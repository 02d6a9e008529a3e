name: election
version: 2
summary: All threads stand for election; who leads resigns at once
source: the recipe for leader election of the ZooKeeper documentation, "ZooKeeper Recipes and Solutions"
description: |
  How long the hand-over of leadership takes: from the moment at which a leader
  begins to resign until the next one knows that it leads. Each candidate waits
  for the one before it only. With one thread there is no hand-over: what is then
  measured is standing for election alone. It uses the store's native election if the
  driver has one. Otherwise it uses the generic recipe, as version 1 does for all
  stores. The output says which.
params:
  duration:
    default: 5s
    help: how long leadership goes round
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
answers: {figures: [throughput, p50, p99], ops: [election]}
