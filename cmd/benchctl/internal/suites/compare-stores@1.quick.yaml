name: compare-stores
summary: Which store writes faster, and what replication and more threads change
stores: [etcd, raftembed]
fair: true
paired: true
budget: 15m
repeat: 10
threads: [1, 16]
workloads:
  - {workload: read-write@2, params: {reads: 0, keys: 250, size: 100, duration: 2s}}
