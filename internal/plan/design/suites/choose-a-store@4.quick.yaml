name: choose-a-store
summary: Throughput, tail latency, watches, locks, failover and durability of the installed stores
stores: [etcd, zookeeper, consul, nats, redis, raftembed]
fair: true
skip_unsupported: true
scorecard: true
threads: 16
setups:
  # Every store runs in its own processes and is reached over sockets.
  - nodes: 3
    options:
      raftembed.placement: processes
      # All stores get ZooKeeper's shortest timeout.
      consul.session-timeout: 4s
      etcd.session-timeout: 4s
      raftembed.session-timeout: 4s
      redis.session-timeout: 4s
      zookeeper.session-timeout: 4s
workloads:
  # Each store warms up until it is steady, or until the warm-up's time limit.
  # Throughput is that of writes, whose guarantees are the same in most stores.
  - {workload: create-set-delete@2, paired: true, params: {duration: 1500ms, warmup: "auto:4s-70s"}}
  - {workload: latency-at-rate@2, params: {rate: 1000, duration: 8s, warmup: "auto:4s-55s"}}
  - {workload: watch-delay@2, params: {duration: 5s, warmup: "auto:4s-60s"}}
  # Not paired: every slice would end by draining the lock's queue, which slows some stores more than others.
  - {workload: lock@2, threads: 8, params: {duration: 3s, warmup: "auto:4s-20s"}}
  # Outages depend on timeouts and restarts, so a short warm-up is enough. The phases outlast the slowest election.
  - {workload: leader-kill@2, threads: 8, params: {keys: 100, duration: 16s, down: 70%, warmup: 1s}}
  - {workload: power-loss@2, threads: 4, params: {duration: 17s, down: 500ms, warmup: 500ms}}
  - {workload: lease-survival@1, threads: 3, params: {fault: hang-disk, duration: 8s, warmup: 0s}}
  # Consul, NATS and Redis serve sequential reads from the leader, and the others from any node.
  - {workload: read-freshness@1, reads: sequential, params: {duration: 2s, warmup: "auto:1s-5s"}}
