name: create-set-delete
version: 2
summary: Every thread creates keys, sets them and deletes them
source: the comparison "Zookeeper vs Etcd" (about 2014), which gives 10 threads and operations per second per thread
description: |
  What a single thread gets out of a store when it does nothing but create,
  then nothing but set, then nothing but delete, and how that drops when there
  are more threads or more nodes. Each thread works on keys of its own, so
  threads meet only inside the store. The source gives neither the size of a
  value nor the length of a test; 100 bytes and two seconds are ours.
params:
  duration:
    default: 2s
    help: the longest that each of the three measured phases lasts; delete ends earlier once a thread has deleted all its keys
  warmup:
    default: auto
    help: how long all three operations are executed before the measurement, on other keys
  size:
    default: 100
    help: bytes of a value
keys:
  space: thread
  choose: sequential
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create: 1, set: 1, delete: 1}
    for: $warmup
  - name: create
    mix: {create: 1}
    for: $duration
  - name: set
    mix: {set: 1}
    for: $duration
  - name: delete
    mix: {delete: 1}
    for: $duration
answers: {figures: [throughput-per-thread]}
