name: config-push
version: 2
summary: One writer updates a configuration at a low rate while many readers watch it
source: configuration services, in which a change has to reach every process
description: |
  Measures how long a new configuration takes to reach its last reader (the maximum
  watch latency). One thread writes at a low rate, and each reader is a watching
  session. Values are the size of a configuration file.
params:
  readers:
    default: 100
    help: sessions that watch the configuration
  entries:
    default: 1
    help: number of configuration keys
  rate:
    default: 5
    help: changes per second
  size:
    default: 4096
    help: entry size in bytes
  duration:
    default: 10s
    help: how long changes are pushed
  warmup:
    default: auto
    help: how long changes are pushed before the measurement
keys:
  space: shared
  choose: uniform
  count: $entries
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
    active: 1
    watchers: $readers
    for: $warmup
  - name: push
    mix: {set: 1}
    rate: $rate
    active: 1
    watchers: $readers
    for: $duration
answers:
  question: How soon does a new configuration reach its readers?
  chart: bars
  figures: [p50, p99, max]
  ops: [watch]
