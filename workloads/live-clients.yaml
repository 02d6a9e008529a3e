name: live-clients
version: 1
summary: Many idle clients keep a lease or session alive during a steady write load
source: 'oxia-db/benchmark, which holds leases during a load; etcd issue 11886, in which renewals failed at 40,000 to 60,000 leases'
description: |
  Checks that a store carries a number of clients that each hold one ephemeral key, as
  service registrations and lock holders do. Each client is one session of the driver,
  usually with its own connection, and only renews its lease. The run passes if no lease
  is lost and the writes meet their latency target. The default session timeout differs
  between stores: set the same session-timeout option to compare them, and keep the
  duration at two timeouts or more.
params:
  clients:
    default: 1000
    help: number of sessions that hold an ephemeral key
  rate:
    default: 200
    help: sets per second, across all threads
  p99:
    default: 100ms
    help: target for the 99th percentile of the write latency
  duration:
    default: 20s
    help: how long the clients and the rate are sustained
  warmup:
    default: auto
    help: how long they run before the measurement
keys:
  space: shared
  choose: uniform
  count: 100
values:
  size: 100
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {set: 1}
    rate: $rate
    live-clients: $clients
    for: $warmup
  - name: load
    mix: {set: 1}
    rate: $rate
    live-clients: $clients
    for: $duration
require:
  - lost-leases<=0%
  - p99<=$p99
  - achieved>=95%
  - error-rate<=0.1%
answers:
  question: Does the store keep this many clients alive under load?
  chart: targets
  figures: [p99, lost-leases, memory]
