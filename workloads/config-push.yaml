name: config-push
version: 2
summary: One writer changes a configuration now and then, and many readers are told
source: configuration services, in which a change has to reach every process
description: |
  How long a new configuration takes to reach the last of its readers: the slowest
  watch of the run. One thread writes at a low rate, and every reader is a session
  that watches. The values are of the size of a configuration file.
params:
  readers:
    default: 100
    help: sessions that watch the configuration
  entries:
    default: 1
    help: keys of the configuration
  rate:
    default: 5
    help: changes a second
  size:
    default: 4096
    help: bytes of an entry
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
answers: {figures: [p50, p99, max], ops: [watch]}
