name: leader-kill
version: 3
summary: The leader is killed while all threads read and set shared keys
source: 'Ongaro, Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014, section 9.3 and figure 16, which crash the leader of five servers'
description: |
  Measures how long clients wait after a leader crash, while the other nodes detect it
  and elect a new leader. The source measures the leaderless time on the servers. Here
  the outage ends when some client can write, and the recovery when the load is back.
  Results vary randomly, so repeat it: --repeat 20 --nodes 3,5. With --param down=0s
  the node is restarted immediately, as by a supervisor.
nodes: 3
params:
  down:
    default: failover
    help: how long the node is down; failover means until the phase ends, which waits up to 30s for writes to resume, or as in failover:2m. It also takes a time such as 5s, or a percentage of the duration
  reads:
    default: 50
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 20s
    help: the least time for which the mix is measured; the fault is injected after a quarter of it
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: uniform
  count: $keys
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {get: $reads, set: rest}
    for: $warmup
  - name: load
    mix: {get: $reads, set: rest}
    for: $duration
    faults:
      - {do: kill, to: leader, at: 25%, for: $down}
answers:
  question: How long do writes stop when the leader crashes?
  chart: timeline
  figures: [outage, recovery]
  phases: [load]
