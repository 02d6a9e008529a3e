name: data-size
version: 1
summary: Latency, size on disk and recovery times with a given amount of data
source: 'kubernetes/perf-tests, clusterloader2/testing/etcd/defrag.yaml, which defragments 150,000 pod-sized keys under a steady write load'
description: |
  Fills the store, and measures latency, memory and size on disk under a steady write load.
  With the same load, it then restarts all nodes, replaces a follower, defragments a node and
  takes a snapshot. It omits the phases that a store or setup cannot execute. The run fails
  if the data does not fit. More threads shorten the fill: try --threads 64.

  Real pods average 10 to 20 kB (etcd-io/etcd issue 22332). A store that keeps history also
  holds the overwritten values, 2 MB a second at the defaults.

  The targets are our own choice. etcd limits its size in order to bound recovery time, and
  recovers 2 GB in about 20 s (issue 7045), so a restart or a new member may take 30 s. A stall
  may last the 15 s that were reported for defragmenting 4.1 GB (issue 20952). The p99 target is
  etcd's default heartbeat interval.
params:
  size:
    default: 100MB
    help: bytes of all values, such as 1GB or 1GiB
  keys:
    default: 0
    help: number of keys; if it is not 0, it applies instead of size
  value-size:
    default: 10kB
    help: value size in bytes
  rate:
    default: 200
    help: writes per second
  duration:
    default: 5s
    help: how long the steady load is measured
  warmup:
    default: 1s
    help: how long the load runs before the measurement; the fill has already warmed up the store
  p99:
    default: 100ms
    help: target for the p99 latency of the steady load
  restart:
    default: 30s
    help: target for the restart of all nodes
  catch-up:
    default: 30s
    help: target for the time until a new member has caught up
  stall:
    default: 15s
    help: target for the stall of a defragmentation or snapshot
  max-wait:
    default: 1m
    help: the longest that a phase waits for recovery; keep it above the targets
keys:
  space: shared
  choose: uniform
  total-size: $size
  count: $keys
  depth: 1
  fan-out: 256
values:
  size: $value-size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
    bulk: true
  - name: warm-up
    warmup: true
    mix: {set: 1}
    rate: $rate
    for: $warmup
  - name: steady
    mix: {set: 1}
    rate: $rate
    for: $duration
  - name: restart
    optional: true
    mix: {set: 1}
    rate: $rate
    for: 1s
    until-recovered: $max-wait
    faults: [{do: kill, to: all, at: 500ms}]
  - name: replace
    optional: true
    mix: {set: 1}
    rate: $rate
    for: 1s
    until-recovered: $max-wait
    faults: [{do: replace-member, to: follower, at: 500ms}]
  - name: defragment
    optional: true
    mix: {set: 1}
    rate: $rate
    for: 1s
    until-recovered: $max-wait
    faults: [{do: defragment, to: any, at: 500ms}]
  - name: snapshot
    optional: true
    mix: {set: 1}
    rate: $rate
    for: 1s
    until-recovered: $max-wait
    faults: [{do: snapshot, to: any, at: 500ms}]
answers:
  question: Does the store stay fast and recover with this much data?
  chart: targets
  figures: [p99, disk-size, memory, restart, catch-up, stall]
  phases: [steady]
require:
  - 'steady:p99<$p99'
  - 'restart:restart<$restart'
  - 'replace:catch-up<$catch-up'
  - 'defragment:stall<$stall'
  - 'snapshot:stall<$stall'
