name: read-freshness
version: 1
summary: How fast reads through all nodes are, and how many of them are stale
source: 'Golab et al., Client-centric Benchmarking of Eventual Consistency for Cloud Storage Systems, ICDCS 2014'
description: |
  Writers overwrite a few keys at a fixed rate, while readers on every node read them as fast
  as they can. Compare the read modes with --reads linearizable,sequential. The fraction of
  stale reads grows with the writes per key, so set rate and keys to those of your application.

  --param delay=100ms adds a phase in which everything that the other nodes send to one
  follower is delayed. --param partition=2s adds one in which a follower is cut off from them.
  Clients still reach that follower. For both, raftembed needs
  --option raftembed.placement=processes.
params:
  readers:
    default: 6
    help: threads that read; use a multiple of the node count
  writers:
    default: 30
    help: threads that write; they must sustain the rate through a delayed follower
  rate:
    default: 100
    help: sets per second, across all writers
  keys:
    default: 10
    help: number of shared keys
  delay:
    default: 0s
    help: one-way delay to a follower; 0s omits that phase
  partition:
    default: 0s
    help: how long a follower is partitioned from the other nodes; 0s omits that phase
  duration:
    default: 5s
    help: how long each phase is measured
  warmup:
    default: auto
    help: how long the load runs before the measurement
keys:
  space: shared
  choose: uniform
  count: $keys
values:
  size: 100
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    for: $warmup
    groups:
      - {name: readers, threads: $readers, mix: {get: 1}}
      - {name: writers, threads: $writers, mix: {set: 1}, rate: $rate}
  - name: steady
    for: $duration
    groups:
      - {name: readers, mix: {get: 1}}
      - {name: writers, mix: {set: 1}, rate: $rate}
  - name: delay
    when: $delay
    for: $duration
    groups:
      - {name: readers, mix: {get: 1}}
      - {name: writers, mix: {set: 1}, rate: $rate}
    faults: [{do: delay, by: $delay, to: follower, from: nodes, way: in, at: 0s, for: 95%}]
  - name: partition
    when: $partition
    for: $duration
    groups:
      - {name: readers, mix: {get: 1}}
      - {name: writers, mix: {set: 1}, rate: $rate}
    faults: [{do: partition, to: follower, from: nodes, at: 0s, for: $partition}]
answers:
  question: How fast are reads, and how many are stale?
  chart: bars
  figures: [throughput, stale-reads, staleness, staleness-max, backward-reads]
  ops: [get]
