name: gate
stores: memory
repeat: 6
threads: 1
setups:
  - {name: baseline, nodes: 1, options: {memory.delay: 10us}}
  - {name: candidate, nodes: 1, options: {memory.delay: 40ms}} # far above the scheduling delays of a busy machine
workloads:
  - {workload: gets.yaml, fail_on: p50>+10%}
