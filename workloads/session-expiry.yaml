name: session-expiry
version: 1
summary: Clients crash while holding an ephemeral key, and others wait for it to expire
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, section 2.1, on sessions and their timeouts'
description: |
  Measures how long the store takes to detect a dead client, which is how long a lock or
  a service registration outlives its owner. Each operation opens a session, creates an
  ephemeral key, drops the connection without closing the session, and waits in another
  session until the key is gone. The result depends on the session-timeout option, whose
  default differs between stores: set the same value to compare them. Each operation
  takes about that long, so there are few samples.
params:
  rounds:
    default: 1
    help: number of client crashes per thread
keys:
  space: thread
values:
  size: 8
phases:
  - name: expire
    mix: {expire: 1}
    ops: $rounds
answers:
  question: How long does a crashed client's key outlive it?
  chart: bars
  figures: [p50, max]
  ops: [expire]
