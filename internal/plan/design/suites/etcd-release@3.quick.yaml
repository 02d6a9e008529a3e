name: etcd-release
summary: Whether a candidate etcd binary has regressed against a baseline
stores: etcd
budget: 11m
repeat: 24
threads: 16
# A single node elects itself, so a short election timeout only shortens its start.
setups:
  - {name: baseline, nodes: 1, options: {etcd.heartbeat: 20ms, etcd.election: 200ms}}
  - {name: candidate, nodes: 1, options: {etcd.heartbeat: 20ms, etcd.election: 200ms}}
workloads:
  # Transactions and reads have the cheapest rounds, so they can afford the tightest thresholds.
  - workload: conditional-writes@1
    paired: true
    params: {duration: 1500ms, warmup: 200ms}
    fail_on: [update throughput<-5%, allocations>+3%, update error-rate>+0.1pp]
  - workload: read-write@2
    paired: true
    params: {reads: 100, keys: 200, duration: 1s, warmup: 200ms}
    fail_on: [throughput<-5%, allocations>+5%, error-rate>+0.1pp]
  - workload: create-set-delete@2
    paired: true
    params: {duration: 500ms, warmup: 200ms}
    fail_on: [throughput<-10%, allocations>+3%, error-rate>+0.1pp]
  # The number of allocations per list differs by a quarter between servers of one binary.
  - workload: range-list@1
    paired: true
    threads: 2
    params: {keys: 600, duration: 1s, warmup: 200ms}
    fail_on: [throughput<-10%, allocated_bytes>+10%, error-rate>+0.1pp]
  # Open loops cannot be paired, so their thresholds must allow for the machine's drift.
  - workload: watch-fanout@2
    threads: 4
    params: {watchers: 40, rate: 200, duration: 2s, warmup: 200ms}
    fail_on: [watch p90>+50%, cpu>+20%, allocations>+5%, set error-rate>+0.1pp]
  # A medium cluster's load comes close to saturating two cores, which makes latency erratic.
  - workload: kubernetes@1
    params: {cluster: small, compaction: 1s, duration: 3s, warmup: 200ms}
    fail_on: [pods/update p50>+25%, pods/update p90>+50%, range p50>+50%, cpu>+20%, memory>+10%, allocations>+5%, pods/update error-rate>+0.1pp]
  # One stall can dominate a p99. The time that a compaction leaves for requests is far steadier.
  - workload: compact-under-load@1
    threads: 64
    params: {warmup: 200ms}
    fail_on: [set p99>+25%, compaction_pause.gap<-50%, memory>+10%, set error-rate>+0.1pp]
