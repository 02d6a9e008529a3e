name: session-churn
version: 2
summary: Every thread opens sessions and closes them
source: restarts of large fleets of clients, at which all of them connect at once
description: |
  What a connection and a session cost the store: open-session lasts until the new
  session has answered, close-session until it has ended in order. In ZooKeeper
  both are transactions of the ensemble; in etcd a session is a connection, to
  which a lease comes only with its first ephemeral key.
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
  size: 0
phases:
  - name: warm-up
    warmup: true
    mix: {open-session: 1}
    for: $warmup
  - name: churn
    mix: {open-session: 1}
    for: $duration
answers: {figures: [throughput, p50, p99]}
