name: sizing
summary: Which stores and sizes meet a target, their headroom and failover
stores: [etcd, zookeeper]
sizing: {multiples: [0.25, 0.5, 1, 2, 4]}
repeat: 3
fair: true
skip_unsupported: true
setups:
  - nodes: [3, 5]
workloads:
  # The threads apply only to a workload without client groups. ZooKeeper needs a warm-up of 46 s at
  # the default rates.
  - {workload: cache-directory@3, threads: 100, params: {duration: 30s, warmup: 'auto:4s-50s'}}
