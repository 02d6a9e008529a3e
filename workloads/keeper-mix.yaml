name: keeper-mix
version: 1
summary: The mix with which ClickHouse stresses its Keeper
source: ClickHouse, tests/stress/keeper/workloads/prod_mix.yaml at commit 06de3e6
description: |
  Reads, creates, deletes, mixed transactions, sets and lists in the proportions of
  ClickHouse's stress test, which uses 64 workers (--threads 64). Its transactions have
  three to seven steps; here each has five. The key tree is benchctl's own choice.
  For four ZooKeeper sessions with 100 requests in flight each, add
  --store zookeeper --threads 400 --param in-flight=100.
params:
  keys:
    default: 1000
    help: shared keys, spread over 100 directories
  in-flight:
    default: 1
    help: requests in flight per session (keeper-bench's pipeline_depth); each needs a thread
  duration:
    default: 5s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys: {space: shared, choose: uniform, count: $keys, depth: 1, fan-out: 100}
values: {size: 8, size-to: 162}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: warm-up
    warmup: true
    mix: {get: 38, create: 17, delete: 17, multi: 11, set: 9, list: 4}
    keys-per-transaction: 5
    for: $warmup
  - name: mix
    mix: {get: 38, create: 17, delete: 17, multi: 11, set: 9, list: 4}
    keys-per-transaction: 5
    in-flight: $in-flight
    for: $duration
answers:
  question: How fast is ClickHouse Keeper's mix of requests?
  chart: bars
  figures: [throughput, p50, p99]
