name: lock-takeover
version: 2
summary: The holders of locks crash or go silent, and the next waiters take over
source: 'Burrows, "The Chubby lock service for loosely-coupled distributed systems", OSDI 2006, section 2.8, on sessions and keep-alives'
description: |
  Measures how long a lock stays with a dead holder, which is also how long a service is
  without a leader. Each holder has its own lock and one waiter, and fails at a random
  time between two keep-alives. A crash closes its connections. After a silence they stay
  open, and nothing arrives on them. The waiter gives up after three session timeouts,
  and also waits out a lock delay, such as Consul's 15 s.

  It uses the store's native lock if the driver has one, and otherwise the generic recipe.
  Compared with other stores, PostgreSQL uses stored locks. To see its advisory locks
  too, add --option postgres.locks=advisory,stored.
params:
  session-timeout:
    default: 5s
    help: the session timeout of every deployed store
  holders:
    default: 24
    help: number of holders that crash, and of those that go silent
session-timeout: $session-timeout
keys:
  space: thread
values:
  size: 8
phases:
  - name: takeover
    native: true
    ops: 1
    groups:
      - {name: crash, threads: $holders, mix: {crash-takeover: 1}}
      - {name: silence, threads: $holders, mix: {silence-takeover: 1}}
answers:
  question: How soon does the next waiter get the lock of a holder that has died?
  chart: bars
  figures: [p50, max]
