name: sequence
version: 2
summary: All threads create sequential keys in one directory
source: the comparison "Zookeeper vs Etcd" (about 2014), which names the sequence flag as what distinguishes the stores
description: |
  Measures how many sequence numbers a store issues per second under contention. In
  ZooKeeper the leader assigns the numbers. In etcd each number takes a transaction on a
  counter, which is retried on conflict, so contention costs extra requests. Every run
  verifies that the numbers are unique and increasing.
params:
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long plain keys are created before the measurement; ten sequential keys per thread follow
keys:
  space: shared
  count: 1
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create: 1}
    for: $warmup
  - name: warm-up-sequence
    warmup: true
    mix: {create-sequential: 1}
    ops: 10
  - name: create
    mix: {create-sequential: 1}
    for: $duration
answers:
  question: How many sequence numbers are issued per second?
  chart: bars
