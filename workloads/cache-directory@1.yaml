name: cache-directory
version: 1
summary: The nodes of a distributed cache record and look up who holds which data
source: distributed caches that keep their membership and their directory in a coordination store
description: |
  Shows whether a store carries the directory of a distributed cache, at your own request
  rates. A third of the writes create an entry, a third set one and a third delete one, so
  the number of entries stays about constant. Sets and lookups follow a Zipf distribution
  over the entries that stay. Of the reads, about 40 a second fetch the member list, and
  the others look up an entry. Requests arrive at random, as in a Poisson process.

  Each client is a cache node with two sessions: one holds its ephemeral membership key,
  and one watches a key that stands for the member list. The clients' requests come from a
  pool of threads that grows with the rates. Each thread has a session too, so a client
  stands for about five sessions at the defaults. With in-flight=8, the defaults fit into
  three existing ZooKeeper servers that accept 60 connections from one address.

  No client joins or leaves during the measurement, so the watchers receive no events; the
  workload watch-fanout measures the delay of events. A p99 needs 100 samples of each
  operation, so measure at least 500 writes, 500 reads and 4 s.
params:
  clients:
    default: 50
    help: cache nodes; each holds an ephemeral key and watches the member list
  # The presets derive the threads from the rates. At four times the rates, a thread has at
  # most 14 writes or 67 lookups a second, so that a request seldom waits for its thread.
  writes:
    default: 100
    help: writes per second of all clients together
    scale: writes
    max: 20000
    presets:
      small: {writes: 10, threads: 5}
      medium: {writes: 100, threads: 50}
      large: {writes: 1000, threads: 300}
  reads:
    default: 1000
    help: reads per second of all clients together
    scale: reads
    max: 100000
    presets:
      small: {reads: 100, lookups: 60, members: 40, lookup-threads: 10, member-threads: 4}
      medium: {reads: 1000, lookups: 960, members: 40, lookup-threads: 96, member-threads: 4}
      large: {reads: 10000, lookups: 9960, members: 40, lookup-threads: 600, member-threads: 4}
  keys:
    default: 1000
    help: entries that stay for the whole run
  size:
    default: 200
    help: entry size in bytes
  in-flight:
    default: 1
    help: threads that share a session
  duration:
    default: 10s
    help: how long the load is measured
  warmup:
    default: auto
    help: how long the load runs before the measurement
keys:
  space: shared
  choose: zipfian
  count: $keys
values:
  size: $size
phases:
  - name: fill
    warmup: true
    fill: true
    groups:
      # The whole pool in a closed loop could time out on a server that has just started.
      - {name: loaders, threads: 16, in-flight: $in-flight, mix: {create: 1}}
      - {name: members, mix: {create: 1}}
  - name: warm-up
    warmup: true
    for: $warmup
    live-clients: $clients
    groups:
      - {name: writes, mix: {set: 5, create: 1, delete: 9}, rate: $writes.writes, arrivals: poisson}
      - {name: lookups, mix: {get: 1}, rate: $reads.lookups, arrivals: poisson}
      - {name: members, mix: {get: 1}, rate: $reads.members, arrivals: poisson, watchers: $clients}
  - name: load
    for: $duration
    live-clients: $clients
    groups:
      - name: writes
        threads: $writes.threads
        in-flight: $in-flight
        # A thread that has no entry to delete creates one, so creates and deletes are equally
        # frequent. With equal weights, the number of entries would drift upwards.
        mix: {set: 5, create: 1, delete: 9}
        rate: $writes.writes
        arrivals: poisson
      - name: lookups
        threads: $reads.lookup-threads
        in-flight: $in-flight
        mix: {get: 1}
        rate: $reads.lookups
        arrivals: poisson
      - name: members
        threads: $reads.member-threads
        in-flight: $in-flight
        keys: {space: shared, count: 1}
        mix: {get: 1}
        rate: $reads.members
        arrivals: poisson
        watchers: $clients
answers:
  question: How fast is the directory of a cache at these rates?
  chart: bars
