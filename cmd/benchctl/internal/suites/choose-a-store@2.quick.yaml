name: choose-a-store
summary: Throughput, tail latency, watches, locks, failover and durability of the installed stores
stores: [etcd, zookeeper, consul, nats, redis, raftembed]
skip_unsupported: true
scorecard: true
threads: 16
setups:
  # Every store runs in its own processes and is reached over sockets.
  - {nodes: 3, options: {raftembed.placement: processes}}
workloads:
  # Each store warms up until it is steady, and a JVM for at least its driver's minimum.
  # Writes and reads are separate, because stores with different read guarantees can still be compared in writes.
  - {workload: create-set-delete@2, paired: true, params: {duration: 1500ms, warmup: "auto:4s-70s"}}
  - {workload: read-write@2, paired: true, params: {reads: 100, keys: 500, size: 100, duration: 2s, warmup: "auto:4s-50s"}}
  - {workload: latency-at-rate@2, params: {rate: 1000, duration: 4s, warmup: "auto:4s-55s"}}
  - {workload: watch-delay@1, params: {duration: 2s, warmup: "auto:4s-40s"}}
  - {workload: lock@2, paired: true, threads: 8, params: {duration: 4s, warmup: "auto:4s-30s"}}
  # Outages depend on timeouts and restarts, so a short warm-up is enough.
  - {workload: leader-kill@2, threads: 8, params: {reads: 0, keys: 100, duration: 16s, down: 70%, warmup: 1s}}
  - {workload: power-loss@2, threads: 4, params: {duration: 12s, down: 500ms, warmup: 500ms}}
