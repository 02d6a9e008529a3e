name: hunt-figure-8
version: 2
summary: Followers and leaders fail in sequence under a read-heavy load
source: 'Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, figure 8'
description: |
  Measures throughput over time during the failures in the source: a follower fails and
  recovers; another follower does the same; the leader fails; two followers fail in turn
  and recover together; the leader fails and recovers. The source uses 1 KiB values and
  five servers, so run it with --nodes 5. It gives no times for the failures; here they
  are spread over the duration. It keeps 100 requests in flight for each of 250 clients;
  here each thread has one.
params:
  reads:
    default: 70
    help: percentage of reads; the rest are sets
  keys:
    default: 1000
    help: number of shared keys
  size:
    default: 1024
    help: value size in bytes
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
answers:
  question: How does throughput fare as nodes fail and return?
  chart: timeline
  figures: [throughput, outage, recovery, p99]
  phases: [load]
