name: etcd-release
summary: Whether a candidate etcd binary has regressed against a baseline
stores: etcd
repeat: 5
threads: 16
setups:
  - {name: baseline, nodes: 1}
  - {name: candidate, nodes: 1}
workloads:
  - workload: create-set-delete@2
    paired: true
    params: {duration: 600ms, warmup: 300ms}
    fail_on: throughput<-5%
  - workload: read-write@2
    paired: true
    params: {reads: 100, keys: 500, duration: 800ms, warmup: 300ms}
    fail_on: throughput<-5%
  - workload: range-list@1
    paired: true
    threads: 2
    params: {duration: 800ms, warmup: 300ms}
    fail_on: throughput<-5%
  - workload: watch-fanout@2
    threads: 4
    params: {watchers: 40, rate: 200, duration: 2s, warmup: 200ms}
    fail_on: [watch mean>+25%, cpu>+15%]
  - workload: kubernetes@1
    params: {cluster: medium, compaction: 1s, duration: 3s, warmup: 300ms}
    fail_on: [update p90>+25%, range p50>+25%, cpu>+15%, memory>+10%]
  - workload: compact-under-load@1
    threads: 64
    repeat: 8
    params: {warmup: 300ms}
    fail_on: [set mean>+25%, set p99>+25%, memory>+10%]
