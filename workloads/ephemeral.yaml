name: ephemeral
version: 2
summary: Every thread creates keys that are bound to its session, and deletes them
source: the comparison "Zookeeper vs Etcd" (about 2014), which names ephemeral nodes as what distinguishes the stores
description: |
  What it costs that a key goes with its session: compare with create and delete
  of create-set-delete. In etcd the key hangs on a lease, in ZooKeeper it is a
  kind of znode. Each thread has one session, so the number of keys of a session
  grows with the duration.
params:
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 2s
    help: the longest that each of the two measured phases lasts; delete ends earlier once a thread has deleted all its keys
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
