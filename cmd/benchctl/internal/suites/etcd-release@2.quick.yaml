name: etcd-release
summary: Whether a candidate etcd binary has regressed against a baseline
stores: etcd
# From twelve repeats on, the test uses ranks, which makes it less sensitive to outliers.
repeat: 12
threads: 16
setups:
  - {name: baseline, nodes: 1}
  - {name: candidate, nodes: 1}
workloads:
  - workload: create-set-delete@2
    paired: true
    params: {duration: 500ms, warmup: 300ms}
    fail_on: throughput<-5%
  - workload: conditional-writes@1
    paired: true
    params: {duration: 800ms, warmup: 300ms}
    fail_on: update throughput<-5%
  - workload: read-write@2
    paired: true
    params: {reads: 100, keys: 200, duration: 800ms, warmup: 300ms}
    fail_on: throughput<-5%
  - workload: range-list@1
    paired: true
    threads: 2
    params: {duration: 1s, warmup: 200ms}
    fail_on: throughput<-5%
  - workload: watch-fanout@2
    threads: 4
    params: {watchers: 40, rate: 200, duration: 1800ms, warmup: 200ms}
    fail_on: [watch p90>+25%, cpu>+15%]
  - workload: kubernetes@1
    params: {cluster: medium, compaction: 1s, duration: 2500ms, warmup: 300ms}
    fail_on: [pods/update p50>+25%, pods/update p90>+25%, range p50>+25%, cpu>+15%, memory>+10%]
  - workload: compact-under-load@1
    threads: 64
    repeat: 14
    params: {warmup: 300ms}
    fail_on: [set p99>+25%, memory>+10%]
