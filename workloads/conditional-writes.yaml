name: conditional-writes
version: 1
summary: Every thread sends the writes of kube-apiserver, as fast as possible
source: the shares of the writes in a capture of kube-apiserver 1.34; see docs/reference/kubernetes.md
description: |
  Measures the throughput of the transactions with which Kubernetes writes: updates and
  deletes that compare a version, and creates with and without a lease. Each thread has
  its own keys, so there are no conflicts. Unlike the workload kubernetes, this is a
  closed loop, so it can be measured with --paired.
params:
  size:
    default: 1000
    help: value size in bytes
  duration:
    default: 5s
    help: how long the writes are measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement, on other keys
keys:
  space: thread
  choose: latest
values:
  size: $size
  compressible: 40
phases:
  - name: warm-up
    warmup: true
    mix: {update: 63, create-leased: 28, create: 8, conditional-delete: 1}
    for: $warmup
  - name: writes
    mix: {update: 63, create-leased: 28, create: 8, conditional-delete: 1}
    for: $duration
answers:
  question: How many of Kubernetes' writes succeed per second?
  chart: bars
  figures: [throughput, p50, p99]
