name: leader-kill
version: 2
summary: The node that leads is killed while all threads read and set the same keys
source: 'Ongaro, Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014, section 9.3 and figure 16, which crash the leader of five servers'
description: |
  How long clients wait when the leader dies: until the others notice, agree on
  another, and clients have found it. The source measures the time without a leader on
  its servers; here it is seen by the clients, with all that their library adds.
  Repeat it, since it depends on chance: --repeat 20 --nodes 3,5. With --param down=0s
  the node is started again at once, as a supervisor does.
params:
  down:
    default: 25%
    help: how long the node is away, such as 5s, or a share of the duration
  reads:
    default: 50
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 20s
    help: how long the mix is measured; the fault comes after a quarter of it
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
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
