name: sizing
summary: Which stores and cluster sizes meet a target at your load, their headroom, and their failover
stores: [etcd, zookeeper]
sizing: [0.25, 0.5, 1, 2, 4]
repeat: 3
fair: true
skip_unsupported: true
setups:
  - nodes: [3, 5]
workloads:
  # The threads apply only to a workload without client groups. The latency of an open loop is noisy,
  # so its warm-up would often last until the maximum. ZooKeeper needs 46 s at the default rates.
  - {workload: cache-directory@1, threads: 100, params: {warmup: 'auto:4s-50s'}}
