name: hunt-figure-8
version: 2
summary: Followers and leaders fail one after the other, under reads and some writes
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, figure 8'
description: |
  Throughput over time while nodes fail, by the events of the source: a follower fails
  and recovers; another follower does; the leader fails; two followers fail one after
  the other and recover together; the leader fails, and recovers. The source has five
  servers, so run it with --nodes 5, and 1 KiB a value. It does not say at which
  moments the events were: here they are spread over the duration. It keeps 100
  requests of each of 250 clients outstanding; here each thread has one.
params:
  reads:
    default: 70
    help: reads in every 100 operations; the others set
  keys:
    default: 1000
    help: keys that all threads share
  size:
    default: 1024
    help: bytes of a value
  duration:
    default: 100s
    help: how long the mix is measured; the events are spread over it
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
      - {do: kill, to: follower, at: 10%, for: 3%}
      - {do: kill, to: follower, at: 20%, for: 3%}
      - {do: kill, to: leader, at: 32%, for: 5%}
      - {do: kill, to: follower, at: 48%, for: 12%}
      - {do: kill, to: follower, at: 54%, for: 6%}
      - {do: kill, to: leader, at: 74%, for: 10%}
answers: {figures: [throughput, outage, recovery, p99], phases: [load]}
