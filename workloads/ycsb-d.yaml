name: ycsb-d
version: 2
summary: Mostly reads of the newest keys, some new keys
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload D
description: |
  The one of YCSB's core workloads in which what was written last is read most, as
  with status updates. Popularity goes by age among the keys that a thread can
  know of: those of the fill and, behind them, its own; those that other threads
  add are not read, since a thread does not know whether they are there yet.
  A record is one value here: reads and updates of single fields are left out.
params:
  keys:
    default: 1000
    help: records
  size:
    default: 1000
    help: bytes of a record; the source has 10 fields of 100 bytes
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: latest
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
    mix: {get: 95, create: 5}
    for: $warmup
  - name: mix
    mix: {get: 95, create: 5}
    for: $duration
