name: sizing
summary: Which stores and sizes meet a target, their headroom and failover
stores: [etcd, zookeeper]
sizing: {multiples: [0.25, 0.5, 0.75, 1, 1.5, 2, 3, 4, 6, 8], hold: 10m, runs: 4}
repeat: 6
fair: true
skip_unsupported: true
setups:
  - nodes: [3, 5]
workloads:
  # The threads apply only to a workload without client groups.
  - {workload: cache-directory@3, threads: 100}
