name: watch-fanout
version: 3
summary: Threads set a few keys at a fixed rate while many sessions watch them all
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.1, which has watches take the place of polling'
description: |
  Measures watch latency and how it grows with the number of watchers. Watch latency
  is the time from the write's intended start to the watcher's callback. The rate is
  deliberately low, to measure delivery without queueing. If the store guarantees an
  event for every change, a missing event fails the run. If it delivers only the latest
  state, coalesced events are counted and reported in a warning.
params:
  watchers:
    default: 10
    help: sessions that watch
  keys:
    default: 10
    help: keys that are watched
  rate:
    default: 100
    help: changes per second
  size:
    default: 100
    help: value size in bytes, at least 8 so that changes can be distinguished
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
answers:
  question: How soon does a change reach a given number of watchers?
  chart: sweep
  over: watchers
  values: [1, 10, 100]
  figures: [p50, p99, max]
  ops: [watch]
