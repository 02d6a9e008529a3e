name: find-max-rate
version: 2
summary: Search for the highest rate of reads and sets that meets a latency target
source: the throughput at a latency objective that capacity planning asks for, as in SPECjbb2015's critical-jOPS
description: |
  Finds the highest load at which a setup meets a latency target. The rate doubles until
  the target is missed, and the range is then narrowed. Each rate tried is archived as a
  warm-up phase, with an event that records the result. The search phase then runs at
  the highest rate that met the target, and its throughput is the result. A rate also
  misses the target if more than 1% of operations fail or cannot be started.
params:
  bound:
    default: p99 < 10ms
    help: latency target, as an upper limit on p50, p90, p95, p99, p999, max or mean
  from:
    default: 100
    help: lowest rate to try, in operations per second
  to:
    default: 100000
    help: highest rate to try, in operations per second
  tries:
    default: 14
    help: maximum number of rates to try
  reads:
    default: 50
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 3s
    help: duration of each trial and of the final measurement
  warmup:
    default: auto
    help: how long the mix runs in a closed loop before the search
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
    mix: {get: $reads, set: rest}
    for: $warmup
  - name: search
    mix: {get: $reads, set: rest}
    rate: $from
    rate-to: $to
    arrivals: poisson
    steps: $tries
    until: $bound
    for: $duration
answers:
  question: What is the highest rate within the latency target?
  chart: bars
  figures: [rate, p50, p99, p999]
  phases: [search]
