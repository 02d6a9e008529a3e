name: compare-stores
summary: Which store writes and reads faster, and what connections, replication and threads change
stores: [etcd, raftembed]
fair: true
paired: true
budget: 15m
precision: 10%
repeat: 10
threads: [1, 4, 16, 64]
brief_single_node: true
other_setups_for: 1s
other_sizes_for: 3s
share_connections: if-compared
setups:
  # A scrape between two slices makes a JVM compile code again during the measurement.
  - {nodes: [1, 3], server_metrics: false}
workloads:
  - {workload: put-then-get@2, params: {keys: 250, size: 100, duration: 6s, warmup: "auto:2s-3m"}}
