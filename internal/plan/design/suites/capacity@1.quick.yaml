name: capacity
summary: How much data, how many live clients and how many Kubernetes nodes a store carries
stores: etcd
skip_unsupported: true
budget: 15m
setups:
  - nodes: 3
workloads:
  - workload: live-clients@1
    raise: {param: clients, axis: clients, noun: live clients}
    threads: 16
    params: {clients: [500, 1000, 2000, 4000], duration: 12s, warmup: 3s}
  # One node, because kine has no more.
  - workload: kubernetes@2
    raise: {param: cluster, axis: kubernetes, noun: Kubernetes nodes}
    nodes: 1
    params: {cluster: [50, 100, 200, 400, 800], duration: 12s, warmup: 2s}
  # The data axes come last, so that they get the time that the others have left.
  - workload: data-size@1
    raise: {param: size, axis: data, noun: of values, grow: true}
    threads: 64
    params: {size: [256MiB, 512MiB, 1GiB]}
  - workload: data-size@1
    raise: {param: keys, axis: keys, noun: keys, grow: true, on_request: true}
    threads: 64
    params: {keys: [250000, 500000, 1000000], value-size: 256}
