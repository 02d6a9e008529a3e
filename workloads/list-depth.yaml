name: list-depth
version: 2
summary: All threads list folders of a tree whose shape parameters set
source: configuration trees and registries, which are read a folder at a time
description: |
  How the cost of a list depends on how many keys are in the folder. Keys spread
  evenly over fan-out to the power of depth folders, so with 1,000 keys a depth of
  0 lists all of them at once, 1 with a fan-out of 10 a hundred, 2 ten. In
  ZooKeeper folders are znodes and a list is one request for each level below;
  in etcd and raftembed it is one range of keys at any depth.
params:
  keys:
    default: 1000
    help: keys in the tree
  depth:
    default: 1
    help: folders between the root and a key
  fan-out:
    default: 10
    help: folders in each folder
  size:
    default: 100
    help: bytes of a value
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
