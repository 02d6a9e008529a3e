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
  # The threads apply only to a workload without client groups.
  - {workload: cache-directory@1, threads: 100}
