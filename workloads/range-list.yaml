name: range-list
version: 1
summary: Every thread reads all keys and values below a prefix, in pages
source: benchctl; the value and page sizes are those of pod lists in a capture of kube-apiserver 1.34
description: |
  Measures how fast a store serves large lists. One operation reads all pages at one
  revision. A few threads are enough to saturate a server.
params:
  keys:
    default: 1000
    help: number of keys in a list
  size:
    default: 1652
    help: value size in bytes
  duration:
    default: 5s
    help: how long the lists are measured
  warmup:
    default: auto
    help: how long lists are read before the measurement
keys:
  space: shared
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
    mix: {range: 1}
    page-size: 500
    for: $warmup
  - name: lists
    mix: {range: 1}
    page-size: 500
    for: $duration
answers:
  question: How fast are large lists of keys and values?
  chart: bars
  figures: [throughput, p50, p99]
