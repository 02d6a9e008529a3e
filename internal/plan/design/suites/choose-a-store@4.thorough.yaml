name: choose-a-store
summary: Throughput, tail latency, watches, locks, failover and durability of the installed stores
stores: [etcd, zookeeper, consul, nats, redis, raftembed]
fair: true
skip_unsupported: true
scorecard: true
repeat: 8
threads: 16
setups:
  # Every store runs in its own processes and is reached over sockets.
  - nodes: 3
    options:
      raftembed.placement: processes
      consul.session-timeout: 10s
      etcd.session-timeout: 10s
      raftembed.session-timeout: 10s
      redis.session-timeout: 10s
      zookeeper.session-timeout: 10s
workloads:
  - {workload: create-set-delete@2, paired: true, params: {duration: 4s}}
  - {workload: read-write@2, paired: true, params: {reads: 100, size: 100, duration: 5s}}
  - {workload: latency-at-rate@2, params: {rate: 1000, duration: 20s}}
  - {workload: watch-delay@2, params: {duration: 10s}}
  # Not paired: every slice would end by draining the lock's queue, which slows some stores more than others.
  - {workload: lock@2, threads: 8, params: {duration: 5s}}
  - {workload: leader-kill@2, threads: 8, params: {duration: 30s, down: 70%}}
  - {workload: power-loss@2, threads: 4, params: {duration: 30s}}
  - {workload: lease-survival@1, threads: 3}
  # Consul, NATS and Redis serve sequential reads from the leader, and the others from any node.
  - {workload: read-freshness@1, reads: sequential, params: {duration: 10s}}
