name: watch-fanout
version: 2
summary: Threads set few keys at a rate, and many sessions watch all of them
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.1, which has watches take the place of polling'
description: |
  How long after a write was acknowledged its watchers know, and how that grows
  with their number: run it with --param watchers=1,10,100. The latency of watch
  counts from the acknowledgement to the watcher's callback; one that is told
  before the writer is has waited no time at all. The rate is low on purpose, so
  that what is measured is the way to the watcher and no queue. Where a store
  tells every change, one that is missing fails the run; where it tells the latest
  state only, what it coalesced is counted and warned of.
params:
  watchers:
    default: 10
    help: sessions that watch
  keys:
    default: 10
    help: keys that are watched
  rate:
    default: 100
    help: changes a second
  size:
    default: 100
    help: bytes of a value, at least 8 so that a change can be told from another
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long changes are made and watched before the measurement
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
    mix: {set: 1}
    rate: $rate
    watchers: $watchers
    for: $warmup
  - name: change
    mix: {set: 1}
    rate: $rate
    watchers: $watchers
    for: $duration
answers: {figures: [p50, p99, max], ops: [watch]}
