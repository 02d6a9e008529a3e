name: compare-stores
summary: Which store writes faster, and what replication and more threads change
stores: [etcd, raftembed]
fair: true
paired: true
budget: 2h
repeat: 20
threads: [1, 16, 64]
setups:
  - nodes: [1, 3, 5]
workloads:
  - {workload: read-write@2, params: {reads: 0, size: 100, duration: 10s, warmup: "auto:20s-3m"}}
