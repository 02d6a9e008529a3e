name: compact-under-load
version: 1
summary: A steady rate of requests while a long history is compacted
source: 'etcd, "Maintenance" (etcd.io/docs/v3.5/op-guide/maintenance), section history compaction'
description: |
  Measures the latency of the requests that arrive during a large compaction.
  Transactions first build a history of threads x history x 50 revisions. The
  compaction starts early in a short measured phase, so that it dominates the tail
  latency. Arrivals are an open loop: run it with about 64 threads.
params:
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 20000
    help: value size in bytes
  history:
    default: 6
    help: transactions of 50 sets that each thread executes before the measurement
  rate:
    default: 600
    help: operations per second, across all threads
  reads:
    default: 20
    help: percentage of reads; the rest are sets
  duration:
    default: 2s
    help: how long the rate is sustained; the compaction starts after a tenth of it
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
  - name: history
    warmup: true
    mix: {transaction: 1}
    keys-per-transaction: 50
    ops: $history
  - name: warm-up
    warmup: true
    mix: {get: $reads, set: rest}
    rate: $rate
    for: $warmup
  - name: compacting
    mix: {get: $reads, set: rest}
    rate: $rate
    for: $duration
    faults:
      - {do: compact, at: 10%}
answers:
  question: How long does a compaction hold up requests?
  chart: timeline
  figures: [p99, p50, max]
  phases: [compacting]
