name: compare-stores
summary: Which store writes and reads faster, and what connections, replication and threads change
stores: [etcd, raftembed]
fair: true
paired: true
budget: 2h
precision: 5%
repeat: 10
threads: [1, 4, 16, 64, 128]
brief_single_node: true
other_setups_for: 5s
other_sizes_for: 10s
share_connections: if-compared
setups:
  # A scrape between two slices makes a JVM compile code again during the measurement.
  - {nodes: [1, 3, 5], server_metrics: false}
workloads:
  - {workload: put-then-get@2, params: {size: 100, duration: 20s, warmup: "auto:20s-3m"}}
