name: ephemeral
version: 2
summary: Each thread creates and deletes ephemeral keys
source: the comparison "Zookeeper vs Etcd" (about 2014), which names ephemeral nodes as what distinguishes the stores
description: |
  Measures how fast keys that are tied to a session are created and deleted. etcd attaches
  the key to a lease, and ZooKeeper uses an ephemeral znode. Each thread has one session,
  so the number of keys per session grows with the duration.
params:
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 2s
    help: maximum duration of each of the two measured phases; delete ends earlier once a thread has deleted all its keys
  warmup:
    default: auto
    help: how long both operations are executed before the measurement, on other keys
keys:
  space: thread
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create-ephemeral: 1, delete: 1}
    for: $warmup
  - name: create
    mix: {create-ephemeral: 1}
    for: $duration
  - name: delete
    mix: {delete: 1}
    for: $duration
answers:
  question: How fast are ephemeral keys created and deleted?
  chart: bars
