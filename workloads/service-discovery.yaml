name: service-discovery
version: 2
summary: Instances register and deregister while clients look them up and watch
source: registries of services, in which every instance is an ephemeral key and clients watch what they depend on
description: |
  Models the normal load of a service registry. Most operations are lookups, some list a
  service, and a small fraction register an instance (an ephemeral key), deregister it
  or update its entry. Meanwhile, sessions watch the whole registry, like the proxies of
  a service mesh. The proportions are benchctl's choice: set the writes parameter to
  match your own load.
params:
  instances:
    default: 200
    help: entries that stay for the whole run
  watchers:
    default: 20
    help: sessions that watch the registry
  writes:
    default: 1
    help: percentage of updates; registrations and deregistrations each have the same percentage
  size:
    default: 200
    help: entry size in bytes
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
answers:
  question: How fast is a service registry under its usual load?
  chart: bars
  figures: [throughput, p50, p99]
