name: partition-minority
version: 2
summary: As many nodes as can be spared are cut off from the other nodes, and clients reach all
source: 'Jepsen (github.com/jepsen-io/jepsen), whose nemesis partition-random-halves cuts the links between two halves of the nodes'
description: |
  The network falls into two parts, and there are clients in both. Those of the smaller
  part can write nothing there, and have to find it out and go to another node. Whether
  they read anything, and how old that is, depends on what the store promises (--reads).
  The nodes live on hosts of a network on this machine (docs/network.md).
params:
  lasts:
    default: 25%
    help: how long the partition lasts, such as 5s, or a share of the duration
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
      - {do: partition, to: minority, from: nodes, at: 25%, for: $lasts}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
