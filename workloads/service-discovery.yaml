name: service-discovery
version: 2
summary: Instances come and go, clients look them up, and some watch
source: registries of services, in which every instance is an ephemeral key and clients watch what they depend on
description: |
  The everyday load of a registry: most operations are look-ups, some list a
  service, and a small share are instances that register (an ephemeral key), leave,
  or change their entry. Meanwhile sessions watch the whole registry, as the
  proxies of a mesh do. The shares are ours: set writes to what you see.
params:
  instances:
    default: 200
    help: entries that stay for the whole run
  watchers:
    default: 20
    help: sessions that watch the registry
  writes:
    default: 1
    help: operations in every 100 that update an entry; as many register an instance, and as many take one away
  size:
    default: 200
    help: bytes of an entry
  duration:
    default: 10s
    help: how long the mix is measured
  warmup:
    default: auto
    help: how long the mix runs before the measurement
keys:
  space: shared
  choose: zipfian
  count: $instances
values:
  size: $size
phases:
  - name: fill
    warmup: true
    mix: {create: 1}
    fill: true
  - name: warm-up
    warmup: true
    mix: {create-ephemeral: $writes, delete: $writes, set: $writes, list: 10, get: rest}
    watchers: $watchers
    for: $warmup
  - name: mix
    mix: {create-ephemeral: $writes, delete: $writes, set: $writes, list: 10, get: rest}
    watchers: $watchers
    for: $duration
answers: {figures: [throughput, p50, p99]}
