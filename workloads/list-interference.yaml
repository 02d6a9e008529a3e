name: list-interference
version: 2
summary: Small writes at a fixed rate, concurrently with large paged lists
source: benchctl; the sizes are those of Lease objects and pods in a capture of kube-apiserver 1.34
description: |
  Shows what large lists do to the latency of small writes, by comparing runs without
  and with lists. The store holds the same data in both.
params:
  listers:
    default: 2
    help: threads that read all large keys again and again
  keys:
    default: 5000
    help: large keys, of 1,652 bytes each
  rate:
    default: 200
    help: small writes per second
  duration:
    default: 5s
    help: how long the load is measured
  warmup:
    default: auto:4s-15s
    help: how long the load runs before the measurement
phases:
  - name: fill
    warmup: true
    fill: true
    groups:
      - {name: writes, threads: 10, mix: {create: 1}, keys: {space: shared, count: 250}, values: {size: 469}}
      - {name: loader, threads: 8, mix: {create: 1}, keys: {space: shared, count: $keys}, values: {size: 1652}}
  - name: warm-up
    warmup: true
    for: $warmup
    groups:
      - {name: writes, mix: {update: 1}, rate: $rate}
      - {name: lists, threads: $listers, keys: loader, mix: {range: 1}, page-size: 500}
  - name: load
    for: $duration
    groups:
      - {name: writes, mix: {update: 1}, rate: $rate}
      - {name: lists, mix: {range: 1}, page-size: 500}
answers:
  question: How long do small writes take while others read large lists?
  chart: sweep
  over: listers
  values: [0, 2]
  figures: [p99, p50]
  ops: [update]
