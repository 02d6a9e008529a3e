name: shared
stores: [etcd, raftembed]
fair: true
paired: true
budget: 15m
precision: 10%
brief_single_node: true
other_setups_for: 1s
share_connections: true
setups:
  # A scrape between two slices makes a JVM compile code again during the measurement.
  - {nodes: [1, 3], server_metrics: false}
workloads:
  - {workload: put-then-get@2, params: {keys: 250, size: 100, duration: 6s, warmup: "auto:2s-3m"}}
