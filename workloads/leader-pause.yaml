name: leader-pause
version: 2
summary: The node that leads hangs for a while, and goes on as if nothing had been
source: 'Jepsen (github.com/jepsen-io/jepsen), whose nemesis hammer-time stops processes by SIGSTOP and lets them go on'
description: |
  What a stop of the leader costs that is no crash: a long collection of garbage, a
  virtual machine that is moved, a disk that does not answer. Its connections stay
  open, so that clients have only their timeouts to notice it by, and when it goes on
  it believes that it still leads. Pause it for less than the election timeout and for
  more: --param pause=100ms,1s,5s. raftembed needs --option
  raftembed.placement=processes.
params:
  pause:
    default: 25%
    help: how long the node hangs, such as 5s, or a share of the duration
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
      - {do: pause, to: leader, at: 25%, for: $pause}
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
