name: cache-directory
version: 3
summary: The nodes of a distributed cache record and look up who holds which data
source: distributed caches that keep their membership and their directory in a coordination store
description: |
  Shows whether a store carries the directory of a distributed cache, at your own request
  rates. A third of the writes create an entry, a third set one and a third delete one, so
  the number of entries stays about constant. Sets and lookups follow a Zipf distribution
  over the entries that stay. Of the reads, about 40 a second fetch the member list, and
  the others look up an entry. Requests arrive at random, as in a Poisson process, and any
  idle thread takes the next one. The threads follow from the rates and the latency target.

  Each client is a cache node with one session, which holds its ephemeral membership key,
  watches the member list and carries its part of the requests. If the driver allows only
  one request at a time on a session, the further threads have sessions of their own.

  The member list is one key. It changes about once a second, in addition to the stated
  writes. A latency target applies to these changes and their events only if it names them,
  as watch:p99<1s does. With membership=off, the store needs only create, get, set and delete.
params:
  clients:
    default: 50
    help: cache nodes; each holds an ephemeral key and watches the member list
  writes:
    default: 100
    help: writes per second of all clients together
    scale: writes
    max: 20000
    fractional: true
    presets:
      small: {writes: 10}
      medium: {writes: 100}
      large: {writes: 1000}
  reads:
    default: 1000
    help: reads per second of all clients together
    scale: reads
    max: 100000
    fractional: true
    presets:
      small: {reads: 100, lookups: 60, members: 40}
      medium: {reads: 1000, lookups: 960, members: 40}
      large: {reads: 10000, lookups: 9960, members: 40}
  membership:
    default: "on"
    help: off drops the ephemeral keys, the watchers and the changes of the member list
    presets:
      "on": {enabled: true}
      "off": {enabled: false}
  changes:
    default: 1.0
    help: changes of the member list per second; 0 is the same as membership=off
  keys:
    default: 1000
    help: entries that stay for the whole run
  size:
    default: 200
    help: entry size in bytes
  session-timeout:
    default: 18s
    help: when a silent client's ephemeral key expires, on every deployed store; the default is that of Kafka's zookeeper.session.timeout.ms
  in-flight:
    default: 1
    help: if above 1, requests use separate sessions, each shared by this many threads
  max-threads:
    default: 5000
    help: the most threads of each group
  duration:
    default: 30s
    help: how long the load is measured
  warmup:
    default: auto
    help: how long the load runs before the measurement
clients: $clients
session-timeout: $session-timeout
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
      # Either of these groups can be turned off. The first one creates the member list.
      - {name: members, mix: {create: 1}}
      - {name: membership, mix: {create: 1}}
  - name: warm-up
    warmup: true
    for: $warmup
    groups:
      - {name: writes, mix: {set: 5, create: 1, delete: 9}, rate: $writes.writes, arrivals: poisson}
      - {name: lookups, mix: {get: 1}, rate: $reads.lookups, arrivals: poisson}
      - {name: members, mix: {get: 1}, rate: $reads.members, arrivals: poisson}
      - {name: membership, mix: {set: 1}, rate: $changes, arrivals: poisson, watchers: $clients}
  - name: load
    for: $duration
    groups:
      - name: writes
        threads: auto
        max-threads: $max-threads
        in-flight: $in-flight
        # A thread that has no entry to delete creates one, so creates and deletes are equally
        # frequent. With equal weights, the number of entries would drift upwards.
        mix: {set: 5, create: 1, delete: 9}
        rate: $writes.writes
        arrivals: poisson
      - name: lookups
        threads: auto
        max-threads: $max-threads
        in-flight: $in-flight
        mix: {get: 1}
        rate: $reads.lookups
        arrivals: poisson
      - name: members
        threads: auto
        max-threads: $max-threads
        in-flight: $in-flight
        keys: {space: shared, count: 1}
        mix: {get: 1}
        rate: $reads.members
        arrivals: poisson
      - name: membership
        when: $membership.enabled
        background: true
        threads: auto
        max-threads: $max-threads
        in-flight: $in-flight
        keys: members
        mix: {set: 1}
        rate: $changes
        arrivals: poisson
        watchers: $clients
        live-clients: $clients
answers:
  question: How fast is the directory of a cache at these rates?
  chart: bars
