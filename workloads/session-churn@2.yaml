name: session-churn
version: 2
summary: Each thread repeatedly opens and closes sessions
source: restarts of large fleets of clients, at which all of them connect at once
description: |
  Measures the cost of connections and sessions. open-session lasts until the new
  session has responded, and close-session until it has closed gracefully. In ZooKeeper
  both are transactions of the ensemble. In etcd a session is a connection, which gets a
  lease only with its first ephemeral key.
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
answers:
  question: How fast are sessions opened and closed?
  chart: bars
  figures: [throughput, p50, p99]
