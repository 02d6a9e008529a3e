name: ycsb-e
version: 1
summary: Mostly lists of folders, some new keys
source: Cooper, Silberstein, Tam, Ramakrishnan, Sears, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010, workload E
description: |
  YCSB's core workload of short scans, as far as it applies: the stores have no
  scan that begins at a key and has a length. A list of one folder of a tree takes
  its place, which gives the names of the keys (ten, as they are spread over a
  hundred folders) and not their values; the uniform length of a scan is left out.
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
    default: 1s
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: zipfian
  count: $keys
  depth: 1
  fan-out: 100
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {list: 95, create: 5}
    for: $warmup
  - name: mix
    mix: {list: 95, create: 5}
    for: $duration
