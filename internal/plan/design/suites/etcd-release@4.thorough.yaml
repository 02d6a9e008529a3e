name: etcd-release
summary: Whether a candidate etcd binary has regressed against a baseline
stores: etcd
budget: 110m
repeat: 40
threads: 64
setups:
  - {name: baseline, nodes: 3}
  - {name: candidate, nodes: 3}
workloads:
  - workload: create-set-delete@2
    paired: true
    threads: [1, 64]
    params: {duration: 3s, warmup: 3s}
    fail_on: [throughput<-3%, allocations>+3%, error-rate>+0.1pp]
  - workload: conditional-writes@1
    paired: true
    params: {duration: 4s, warmup: 3s}
    fail_on: [update throughput<-3%, update p99>+15%, allocations>+3%, update error-rate>+0.1pp]
  - workload: read-write@2
    paired: true
    params: {reads: [90, 100], duration: 4s, warmup: 3s}
    fail_on: [get throughput<-3%, get p99>+15%, allocations>+3%, get error-rate>+0.1pp]
  - workload: range-list@1
    paired: true
    threads: 4
    params: {keys: 5000, duration: 5s, warmup: 2s}
    fail_on: [throughput<-3%, memory>+10%, allocated_bytes>+5%, error-rate>+0.1pp]
  - workload: watch-fanout@2
    threads: 4
    params: {watchers: 100, rate: 100, duration: 10s, warmup: 2s}
    fail_on: [watch p90>+15%, watch p99>+25%, cpu>+10%, allocations>+3%, set error-rate>+0.1pp]
  - workload: kubernetes@1
    params: {cluster: medium, duration: 25s, warmup: 4s}
    fail_on: [pods/update p50>+10%, pods/update p99>+25%, range p50>+10%, cpu>+10%, memory>+10%, allocations>+5%, pods/update error-rate>+0.1pp]
  - workload: compact-under-load@1
    nodes: 1
    params: {history: 12, duration: 4s, warmup: 2s}
    fail_on: [set mean>+25%, set p99>+25%, compaction_pause.gap<-25%, memory>+10%, set error-rate>+0.1pp]
  # A third of the clients use the hung node, and even a correct etcd can lose their leases.
  # Losses after a pause are erratic.
  - workload: lease-survival@1
    threads: 3
    params: {duration: 14s}
    fail_on: [kill lost-leases>+5pp, pause lost-leases>+40pp, hang-disk lost-leases>+40pp, error-rate>+25pp]
