# Measures the IPC overhead of a driver in another process, and how much of it pipelining
# saves, by comparing a map in Go with a map in Python. Run it on an idle machine.
name: floor
summary: A map in the load generator's process and a map in Python, with and without pipelining
repeat: 6
threads: 1
stores: [memory, pymap]
setups:
  - {nodes: 1}
  - {nodes: 1, options: {pymap.ahead: 1}}
workloads:
  - {workload: read-write@2, params: {reads: 50}}
