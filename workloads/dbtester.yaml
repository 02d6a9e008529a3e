name: dbtester
version: 1
summary: 1,000 threads write new keys with 1 KiB values, through snapshots and garbage collections
source: 'etcd-io/dbtester, test-configs/write-1M-keys-best-throughput.yaml, with the results 2018Q1-02-etcd-zookeeper-consul'
description: |
  Measures whether a store keeps its throughput while its data grows. The default is three
  times ZooKeeper's snapshot interval. A run takes minutes, and a node may need several GB of
  memory. Use --nodes 3.

  Every store gets the load that dbtester gave etcd: 1,000 threads on 100 sessions. On
  Consul, each thread needs its own session. dbtester gave ZooKeeper 700 threads and Consul
  500, each with its own connection. Its threads share one queue of keys and one value.
  Here, each thread writes an equal share of the keys below its own prefix, and values differ.
  Keys have 250 bytes, the most that drivers must accept, instead of 256.

  dbtester has no warm-up. Here, 10,000 extra keys are written first, in a phase of their own.
  Otherwise, creating the prefixes would decide ZooKeeper's slowest second and p99.9.
params:
  keys:
    default: 300000
    help: number of keys, rounded up to thousands; original is dbtester's 1,000,000
    presets:
      original: {keys: 1000000, per-thread: 1000}
    scale: keys
  sessions:
    default: 100
    help: number of sessions that the threads share; 0 gives each thread its own
# dbtester saw writes of almost 5 s. A timeout would remove such writes from the percentiles.
timeout: 1m
large-data: true
clients: $sessions
keys: {space: thread, length: 250}
values: {size: 1024}
phases:
  # This is no warm-up phase, because that would use other prefixes.
  - name: start
    ops: 10
    groups:
      - {name: writers, threads: 1000, mix: {put: 1}}
  - name: load
    ops: $keys.per-thread
    groups:
      - {name: writers, mix: {put: 1}}
answers:
  question: Does the throughput hold while the data grows?
  chart: timeline
  figures: [throughput, slowest-second, p999, error-rate]
  phases: [load]
