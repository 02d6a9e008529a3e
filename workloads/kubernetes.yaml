name: kubernetes
version: 2
summary: The requests that kube-apiserver sends to its store
source: 'etcd, "Hardware recommendations" (etcd.io/docs/v3.6/op-guide/hardware), and a capture of kube-apiserver 1.34; see docs/reference/kubernetes.md'
description: |
  Shows whether a store is fast enough for a Kubernetes cluster of a given size. Node
  lease renewals, pod writes, events, gets and paged lists arrive at fixed rates, while
  watchers follow the leases and pods, and the history is compacted. As in kube-apiserver,
  each resource has one connection.

  Two targets come from etcd: it logs a request as slow after 100 ms, and its alerts fire
  when 1 % of the requests fail. The others are benchctl's own choice. They leave room within
  Kubernetes' API call latency SLOs, which are a p99 of 1 s for one object and of 5 s for a
  namespace, and none for watches.
params:
  cluster:
    default: small
    help: a number of nodes, or small (50 nodes, about 200 requests/s), medium (250, 1,000) or large (1,000, 10,000)
    scale: nodes
    max: 15000
    # Arrivals are evenly spaced, and a thread has at most 4 a second. So no request waits for
    # its thread unless an earlier one took over 250 ms (a list: 1.25 s).
    presets:
      small: {nodes: 50, pods: 1500, namespaces: 2,
        lease-rate: 5, pod-rate: 107, event-rate: 57, get-rate: 17, list-rate: 0.8,
        lease-threads: 5, pod-threads: 32, event-threads: 16, get-threads: 6, list-threads: 2}
      medium: {nodes: 250, pods: 7500, namespaces: 10,
        lease-rate: 25, pod-rate: 536, event-rate: 286, get-rate: 85, list-rate: 4,
        lease-threads: 10, pod-threads: 136, event-threads: 72, get-threads: 22, list-threads: 5}
      large: {nodes: 1000, pods: 30000, namespaces: 40,
        lease-rate: 100, pod-rate: 5510, event-rate: 2860, get-rate: 850, list-rate: 40,
        lease-threads: 25, pod-threads: 1380, event-threads: 720, get-threads: 216, list-threads: 50}
  pod-size:
    default: 10000
    help: bytes per pod
  latency:
    default: 100ms
    help: target for the p99 of pod updates, and for the p90 of gets and lease renewals
  list-latency:
    default: 1s
    help: target for the slowest list
  watch-delay:
    default: 1s
    help: target for the p99 of the watch delay of pods
  achieved:
    default: 90%
    help: target for the completed share of the pod and event writes
  error-rate:
    default: 1%
    help: target for the share of failed requests
  compaction:
    default: 8s
    help: interval between compactions; kube-apiserver uses 5m
  duration:
    default: 25s
    help: how long the load is measured; the targets need 300s divided by the number of nodes
  warmup:
    default: auto:4s-15s
    help: how long the load runs before the measurement
phases:
  - name: fill
    warmup: true
    fill: true
    groups:
      - {name: leases, mix: {create: 1}}
      # The thousands of pod writers of a large cluster would time out in a closed loop.
      - {name: loaders, connection: pods, threads: 16, keys: pods, mix: {create: 1}}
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
        connection: leases
        threads: $cluster.lease-threads
        keys: {space: shared, count: $cluster.nodes, length: 48}
        values: {size: 469, compressible: 40}
        mix: {update: 1}
        rate: $cluster.lease-rate
        watchers: 3
      - name: pods
        connection: pods
        threads: $cluster.pod-threads
        keys: {space: shared, choose: uniform, count: $cluster.pods, depth: 1, fan-out: $cluster.namespaces, length: 56}
        values: {size: $pod-size, compressible: 40}
        mix: {update: 86, create: 12.5, conditional-delete: 1.5}
        rate: $cluster.pod-rate
        watchers: 3
      - name: events
        connection: events
        threads: $cluster.event-threads
        keys: {space: thread, choose: latest, length: 64}
        values: {size: 576, compressible: 40}
        mix: {create-leased: 82.5, update: 17.5}
        rate: $cluster.event-rate
      - {name: gets, connection: pods, threads: $cluster.get-threads, keys: pods, mix: {get: 1}, rate: $cluster.get-rate}
      - {name: lists, connection: pods, threads: $cluster.list-threads, keys: pods, mix: {range: 1}, page-size: 500, rate: $cluster.list-rate}
answers:
  question: Is the store fast enough for this Kubernetes cluster?
  chart: targets
  figures: [p99, p90, memory]
require:
  - pods/update:p99<$latency
  - leases/update:p90<$latency
  - gets:p90<$latency
  - lists:max<$list-latency
  - pods/watch:p99<$watch-delay
  - pods:achieved>$achieved
  - events:achieved>$achieved
  - error-rate<$error-rate
