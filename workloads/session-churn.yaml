name: session-churn
version: 3
summary: Each thread repeatedly opens a session, registers an ephemeral key and leaves
source: restarts of large fleets of clients, at which all of them connect at once
description: |
  Measures what it costs a client to join and to leave. register lasts until a new
  session holds one ephemeral key, and close-session until the session has ended and the
  key is deleted. The key makes every store create its lease or session. If a store has
  no ephemeral keys, all stores run version 2, whose sessions only read.
params:
  duration:
    default: 5s
    help: how long sessions are opened and closed
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: thread
values:
  size: 100
phases:
  - name: warm-up
    warmup: true
    mix: {register: 1}
    for: $warmup
  - name: churn
    mix: {register: 1}
    for: $duration
answers:
  question: How fast can clients join and leave?
  chart: bars
  figures: [throughput, p50, p99]
