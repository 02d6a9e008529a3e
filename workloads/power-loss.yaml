name: power-loss
version: 2
summary: All nodes lose power at once while every thread creates keys
source: 'Alagappan, Ganesan, Patel, Pillai, Arpaci-Dusseau, Arpaci-Dusseau, "Correlated Crash Vulnerabilities", OSDI 2016, in which all replicas crash together'
description: |
  Whether what was acknowledged is there when a rack had no power. Nodes are killed, their
  disks lose what no fsync had asked for, and they are started again. Each key is written
  once, so that nothing written later hides a loss: a store that lost an acknowledged
  write fails its run. How long clients wait is told too.
params:
  down:
    default: 1s
    help: how long there is no power, such as 5s, or a share of the duration
  size:
    default: 100
    help: bytes of a value
  duration:
    default: 20s
    help: how long keys are created while it is measured; the fault comes after a quarter of it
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
answers: {figures: [outage, recovery, throughput, p99], phases: [load]}
