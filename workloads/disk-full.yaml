name: disk-full
version: 2
summary: The disk of the leader has no room left for a while
source: 'Ganesan, Alagappan, Arpaci-Dusseau, Arpaci-Dusseau, "Redundancy Does Not Imply Fault Tolerance", FAST 2017, which lets writes of single nodes fail'
description: |
  Whether one full disk stops a store whose other nodes have room. Files of the node cannot
  grow. Stores that make room beforehand notice late, others end at once; a node that has
  ended is started again when there is room.
params:
  lasts:
    default: 25%
    help: how long there is no room, such as 5s, or a share of the duration
  reads:
    default: 50
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 20s
    help: how long the mix is measured; the fault comes after a quarter of it
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: uniform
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
    mix: {get: $reads, set: rest}
    for: $warmup
  - name: load
    mix: {get: $reads, set: rest}
    for: $duration
    faults:
      - {do: full-disk, to: leader, at: 25%, for: $lasts}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
