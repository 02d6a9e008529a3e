name: power-loss
version: 2
summary: All nodes lose power simultaneously while each thread creates keys
source: 'Alagappan, Ganesan, Patel, Pillai, Arpaci-Dusseau, Arpaci-Dusseau, "Correlated Crash Vulnerabilities", OSDI 2016, in which all replicas crash together'
description: |
  Tests whether acknowledged writes survive a power failure. The nodes are killed, their
  disks lose all data that was not fsynced, and they are restarted. Each key is written
  once, so a later write cannot hide a loss. The run fails if the store lost an
  acknowledged write. The length of the outage is also reported.
params:
  down:
    default: 1s
    help: how long the power is off, such as 5s, or a percentage of the duration
  size:
    default: 100
    help: value size in bytes
  duration:
    default: 20s
    help: how long creation is measured; the fault is injected after a quarter of it
  warmup:
    default: auto
    help: how long keys are created before the measurement
keys:
  space: thread
values:
  size: $size
phases:
  - name: warm-up
    warmup: true
    mix: {create: 1}
    for: $warmup
  - name: load
    mix: {create: 1}
    for: $duration
    faults:
      - {do: power, to: all, at: 25%, for: $down}
answers:
  question: How soon do writes resume after a power loss, and is any lost?
  chart: timeline
  figures: [outage, recovery, throughput, p99]
  phases: [load]
