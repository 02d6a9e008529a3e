name: latency-at-rate
version: 2
summary: All threads read and set the same keys, at a rate that does not wait for the store
source: 'Schroeder, Wierman, Harchol-Balter, "Open Versus Closed: A Cautionary Tale", NSDI 2006, on why a load that waits for answers hides how long they take'
description: |
  What latency is at a load that comes whether or not the store keeps up, as the
  load of many independent users does. Latencies count from when an operation
  should have started, so that a stall is charged with all that it delays; service
  times, from when it did, stand beside them. Sweep it with
  --param rate=500,1000,2000,4000. Arrivals are a Poisson process; give enough
  threads that each is idle most of the time.
params:
  rate:
    default: 1000
    help: arrivals a second, of all threads together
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
    default: 10s
    help: how long the rate is kept up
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
answers: {figures: [offered, throughput, p50, p99, p999]}
