name: find-max-rate
version: 2
summary: Search for the highest rate of reads and sets at which latency keeps a bound
source: the throughput at a latency objective that capacity planning asks for, as in SPECjbb2015's critical-jOPS
description: |
  How much load a setup takes before latency leaves its bound. The rate doubles
  until the bound is broken and is then narrowed down; every rate that was tried is
  archived, as a warm-up phase, with an event that says what came of it. The phase
  search itself is then run at the highest rate that kept the bound: its
  throughput is the answer. A rate at which more than one in a hundred operations
  fails or cannot be started breaks the bound too.
params:
  bound:
    default: p99 < 10ms
    help: what latency has to keep, p50, p90, p95, p99, p999, max or mean below a time
  from:
    default: 100
    help: arrivals a second at which the search begins
  to:
    default: 100000
    help: arrivals a second at which it ends
  tries:
    default: 14
    help: rates that are tried at most
  reads:
    default: 50
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 3s
    help: how long each rate is tried, and the one that is found measured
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
answers: {figures: [rate, p50, p99, p999], phases: [search]}
