name: watch-delay
version: 1
summary: Sets at a fixed rate under watchers, after a warm-up at full speed
source: benchctl; the measured phase is that of watch-fanout
description: |
  Measures the time from a write's intended start to its watch event. Unlike
  watch-fanout, it warms up in a closed loop, so that a JIT-compiled server executes
  enough writes to reach steady state. The watchers join one second before the measurement.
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
    help: how long keys are set at full speed before the watchers join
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
    for: $warmup
  - name: join
    warmup: true
    mix: {set: 1}
    rate: $rate
    watchers: $watchers
    for: 1s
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
