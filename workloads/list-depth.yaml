name: list-depth
version: 3
summary: All threads list directories in a key tree of configurable shape
source: configuration trees and registries, which are read a folder at a time
description: |
  Measures how the cost of a list depends on the number of keys in the directory. Keys
  are spread evenly over fan-out^depth directories. With 1,000 keys and a fan-out of 10,
  a list returns 1,000 keys at depth 0, 100 at depth 1 and 10 at depth 2. In ZooKeeper,
  directories are znodes and a list takes one request for each level below it. In etcd
  and raftembed, a list is one key range at any depth.
params:
  keys:
    default: 1000
    help: keys in the tree
  depth:
    default: 1
    help: directory levels (1,000, 100 and 10 keys in a list by default)
  fan-out:
    default: 10
    help: subdirectories per directory
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 5s
    help: how long lists are measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: uniform
  count: $keys
  depth: $depth
  fan-out: $fan-out
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {list: 1}
    for: $warmup
  - name: list
    mix: {list: 1}
    for: $duration
answers:
  question: How much faster is a list in a deeper tree with smaller directories?
  chart: sweep
  over: depth
  values: [0, 1, 2]
