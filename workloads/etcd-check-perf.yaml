name: etcd-check-perf
version: 1
summary: Puts of new keys at a fixed rate, with the pass criteria of etcdctl check perf
source: etcdctl check perf (etcdctl/ctlv3/command/check.go in etcd)
description: |
  Checks whether a cluster sustains one of etcdctl's four write loads. It passes if no
  put fails, throughput is above 90% of the rate, the slowest put takes at most 500 ms,
  and the standard deviation is at most 100 ms. As in etcdctl, times count from sending
  (service time), each client has its own connection, and there is no warm-up.

  It differs from etcdctl in four ways. Keys have 250 bytes instead of 276, and are
  numbered instead of random. Each client has its own schedule, while etcdctl's clients
  share a queue. Each client uses one endpoint. A put fails after --timeout.
params:
  load:
    default: s
    help: s (150 puts/s from 50 clients), m (1,000 from 200), l (8,000 from 500) or xl (15,000 from 1,000)
    presets:
      s: {clients: 50, rate: 150}
      m: {clients: 200, rate: 1000}
      l: {clients: 500, rate: 8000}
      xl: {clients: 1000, rate: 15000}
  duration:
    default: 60s
    help: how long the rate is sustained
# The clients start far apart in these keys, so every put writes a new one.
keys: {space: shared, choose: sequential, count: 10000000, length: 250}
values: {size: 1024, compressible: 100}
phases:
  - name: load
    for: $duration
    groups:
      - {name: clients, threads: $load.clients, mix: {put: 1}, rate: $load.rate}
answers:
  question: Does the cluster pass etcdctl check perf?
  chart: targets
  figures: [offered, throughput, service-p50, service-p99]
require:
  - error-rate<=0%
  - achieved>90%
  - service-max<=500ms
  - service-stddev<=100ms
