name: latency-at-rate
version: 3
summary: Reads and sets on shared keys at a fixed arrival rate (open loop)
source: 'Schroeder, Wierman, Harchol-Balter, "Open Versus Closed: A Cautionary Tale", NSDI 2006, on why a load that waits for answers hides how long they take'
description: |
  Measures latency under a load that arrives whether or not the store keeps up, like
  that of many independent users. Latency is measured from the intended start, which
  avoids coordinated omission. Arrivals are a Poisson process; use enough threads that
  each is idle most of the time. `report --metric service-p99` omits the wait for a thread.
params:
  rate:
    default: 1000
    help: operations per second, across all threads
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
    default: 10s
    help: how long the rate is sustained
  warmup:
    default: auto
    help: how long the mix runs before the measurement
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
    rate: $rate
    arrivals: poisson
    for: $warmup
  - name: load
    mix: {get: $reads, set: rest}
    rate: $rate
    arrivals: poisson
    for: $duration
answers:
  question: How long do requests take at a given rate?
  chart: sweep
  over: rate
  values: [500, 1000, 2000]
  figures: [offered, throughput, p50, p99, p999]
