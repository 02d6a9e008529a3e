name: capacity
summary: How much data, how many live clients and how many Kubernetes nodes a store carries
stores: etcd
skip_unsupported: true
budget: 4h
repeat: 3
setups:
  - nodes: 3
workloads:
  - workload: live-clients@1
    raise: {param: clients, axis: clients, noun: live clients}
    threads: 16
    params: {clients: [1000, 2000, 4000, 8000, 16000, 32000, 64000], duration: 1m}
  # One node, because kine has no more.
  - workload: kubernetes@2
    raise: {param: cluster, axis: kubernetes, noun: Kubernetes nodes}
    nodes: 1
    params: {cluster: [50, 100, 200, 300, 400, 600, 800, 1200, 2000, 3000, 5000], duration: 1m}
  # The data axes come last, so that they get the time that the others have left.
  - workload: data-size@1
    raise: {param: size, axis: data, noun: of values, grow: true}
    threads: 64
    params: {size: [512MiB, 1GiB, 2GiB, 4GiB, 8GiB, 16GiB, 32GiB], duration: 30s, warmup: 10s, max-wait: 5m}
  - workload: data-size@1
    raise: {param: keys, axis: keys, noun: keys, grow: true, on_request: true}
    threads: 64
    params: {keys: [500000, 1000000, 2000000, 4000000, 8000000, 16000000], value-size: 256, duration: 30s, warmup: 10s, max-wait: 5m}
