name: kubernetes
version: 1
summary: The requests that kube-apiserver sends to its store
source: 'etcd, "Hardware recommendations" (etcd.io/docs/v3.6/op-guide/hardware), and a capture of kube-apiserver 1.34; see docs/reference/kubernetes.md'
description: |
  Shows whether a store is fast enough for a Kubernetes cluster of a given size. Node
  lease renewals, pod writes, events, gets and paged lists arrive at fixed rates, while
  watchers follow the leases and pods, and the history is compacted.
params:
  cluster:
    default: small
    help: small (50 nodes, about 200 requests/s), medium (250, 1,000) or large (1,000, 10,000)
    presets:
      small: {nodes: 50, pods: 1500, namespaces: 2,
        lease-rate: 5, pod-rate: 107, event-rate: 57, get-rate: 17, list-rate: 0.8,
        lease-threads: 5, pod-threads: 16, event-threads: 8, get-threads: 4, list-threads: 2}
      medium: {nodes: 250, pods: 7500, namespaces: 10,
        lease-rate: 25, pod-rate: 536, event-rate: 286, get-rate: 85, list-rate: 4,
        lease-threads: 10, pod-threads: 48, event-threads: 24, get-threads: 12, list-threads: 2}
      large: {nodes: 1000, pods: 30000, namespaces: 40,
        lease-rate: 100, pod-rate: 5510, event-rate: 2860, get-rate: 850, list-rate: 40,
        lease-threads: 20, pod-threads: 256, event-threads: 128, get-threads: 48, list-threads: 8}
  compaction:
    default: 8s
    help: interval between compactions; kube-apiserver uses 5m
  duration:
    default: 25s
    help: how long the load is measured; in a small cluster, leases need 20s for a p99, and lists need 13s for a p90
  warmup:
    default: auto:4s-15s
    help: how long the load runs before the measurement
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: warm-up
    warmup: true
    for: $warmup
    groups:
      - {name: leases, mix: {update: 1}, rate: $cluster.lease-rate}
      - {name: pods, mix: {update: 86, create: 12.5, conditional-delete: 1.5}, rate: $cluster.pod-rate}
      - {name: events, mix: {create-leased: 82.5, update: 17.5}, rate: $cluster.event-rate}
      - {name: gets, mix: {get: 1}, rate: $cluster.get-rate}
      - {name: lists, mix: {range: 1}, page-size: 500, rate: $cluster.list-rate}
  - name: load
    for: $duration
    compact-every: $compaction
    groups:
      - name: leases
        threads: $cluster.lease-threads
        keys: {space: shared, count: $cluster.nodes, length: 48}
        values: {size: 469, compressible: 40}
        mix: {update: 1}
        rate: $cluster.lease-rate
        watchers: 3
      - name: pods
        threads: $cluster.pod-threads
        keys: {space: shared, choose: uniform, count: $cluster.pods, depth: 1, fan-out: $cluster.namespaces, length: 56}
        values: {size: 700, size-to: 2600, compressible: 40}
        mix: {update: 86, create: 12.5, conditional-delete: 1.5}
        rate: $cluster.pod-rate
        arrivals: poisson
        watchers: 3
      - name: events
        threads: $cluster.event-threads
        keys: {space: thread, choose: latest, length: 64}
        values: {size: 576, compressible: 40}
        mix: {create-leased: 82.5, update: 17.5}
        rate: $cluster.event-rate
        arrivals: poisson
      - {name: gets, threads: $cluster.get-threads, keys: pods, mix: {get: 1}, rate: $cluster.get-rate, arrivals: poisson}
      - {name: lists, threads: $cluster.list-threads, keys: pods, mix: {range: 1}, page-size: 500, rate: $cluster.list-rate}
answers:
  question: How long do the requests of Kubernetes take?
  chart: bars
  figures: [p99, p90, memory]
