name: leader-pause
version: 3
summary: The leader is suspended and later resumed
source: 'Jepsen (github.com/jepsen-io/jepsen), whose nemesis hammer-time stops processes by SIGSTOP and lets them go on'
description: |
  Measures the impact of a leader that stalls without crashing, as in a long garbage
  collection, a VM migration or a disk hang. Its connections stay open, so clients
  notice only through timeouts. On resuming it believes that it is still the leader. To
  resume it under load, try pauses below and above the election timeout:
  --param pause=100ms,1s,5s. raftembed needs --option raftembed.placement=processes.
nodes: 3
params:
  pause:
    default: failover
    help: how long the node is suspended; failover means until the phase ends, which waits up to 30s for writes to resume, or as in failover:2m. It also takes a time such as 5s, or a percentage of the duration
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
      - {do: pause, to: leader, at: 25%, for: $pause}
answers:
  question: How long do writes stop when the leader stalls?
  chart: timeline
  figures: [outage, recovery]
  phases: [load]
