name: sequence
version: 1
summary: All threads create keys that the store numbers, in one folder
source: the comparison "Zookeeper vs Etcd" (about 2014), which names the sequence flag as what distinguishes the stores
description: |
  How many numbers a store gives out in a second when everybody wants the next
  one. ZooKeeper's leader numbers by itself; on etcd a number is a transaction on
  a counter, which fails and is tried again when another session was first, so
  that contention costs requests. Whether numbers are unique and grow is checked
  in every run.
params:
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: 1s
    help: how long the mix runs before the measurement
keys:
  space: shared
  count: 1
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create-sequential: 1}
    for: $warmup
  - name: create
    mix: {create-sequential: 1}
    for: $duration
