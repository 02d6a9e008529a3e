name: compare-stores
summary: Which store writes and reads faster, and what replication and threads change
stores: [etcd, raftembed]
fair: true
paired: true
budget: 12m
precision: 10%
repeat: 10
threads: [1, 4, 16, 64]
brief_single_node: true
workloads:
  - {workload: put-then-get@1, params: {keys: 250, size: 100, duration: 2s}}
