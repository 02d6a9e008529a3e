name: watch-delay
version: 2
summary: Sets at a fixed rate under watchers
source: benchctl; the measured phase is that of watch-fanout
description: |
  Measures the time from a write's intended start to its watch event, with one number of
  watchers. The same watchers follow the same rate of writes during the warm-up.
params:
  watchers:
    default: 10
    help: sessions that watch
  keys:
    default: 100
    help: keys that are watched
  rate:
    default: 200
    help: changes per second
  duration:
    default: 5s
    help: how long the changes are measured
  warmup:
    default: auto
    help: how long the watchers follow the changes before the measurement
keys:
  space: shared
  choose: uniform
  count: $keys
values:
  size: 100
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
  question: How soon does a watcher receive a change?
  chart: bars
  figures: [p99, p50, max]
  ops: [watch]
