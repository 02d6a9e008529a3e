# What the way to a driver in another process costs, and what sending operations ahead
# spares of it: a map in Go beside one in Python. Run it on a quiet machine.
name: floor
summary: A map in the load generator's process, and one in Python, with and without operations sent ahead
repeat: 6
threads: 1
stores: [memory, pymap]
setups:
  - {nodes: 1}
  - {nodes: 1, options: {pymap.ahead: 1}}
workloads:
  - {workload: read-write@2, params: {reads: 50}}
