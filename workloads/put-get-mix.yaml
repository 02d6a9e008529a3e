name: put-get-mix
version: 1
summary: A mix of reads and overwrites, with each store's usual requests
source: the txn-mixed command of etcd's benchmark tool, but with plain requests
description: |
  Like put-then-get, but reads and writes share one phase. It differs from read-write in
  that a write does not check whether its key exists, which costs some stores a transaction.
params:
  reads:
    default: 50
    help: percentage of reads; the rest are puts
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 5s
    help: how long the mix is measured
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
    mix: {get: $reads, put: rest}
    for: $warmup
  - name: mix
    mix: {get: $reads, put: rest}
    for: $duration
answers:
  question: How fast is a mix of reads and overwrites?
  chart: bars
  figures: [throughput, p50, p99]
