name: twins
stores: memory
repeat: 2
threads: 1
setups:
  - {name: a, nodes: 1, options: {memory.delay: 10us}}
  - {name: b, nodes: 1, options: {memory.delay: 20us}}
workloads:
  - {workload: read-write, params: {keys: 1, duration: 100ms, warmup: 10ms}}
