name: create-set-delete
version: 2
summary: Each thread creates keys, then sets them, then deletes them
source: the comparison "Zookeeper vs Etcd" (about 2014), which gives 10 threads and operations per second per thread
description: |
  Measures per-thread throughput in a create phase, a set phase and a delete phase, and
  how it drops with more threads or nodes. Each thread has its own keys, so threads
  contend only inside the store. The source gives no value size or test duration; 100
  bytes and two seconds are benchctl's choices.
params:
  duration:
    default: 2s
    help: maximum duration of each of the three measured phases; delete ends earlier once a thread has deleted all its keys
  warmup:
    default: auto
    help: how long all three operations are executed before the measurement, on other keys
  size:
    default: 100
    help: value size in bytes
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
answers:
  question: How fast are creates, sets and deletes?
  chart: bars
  figures: [throughput-per-thread]
