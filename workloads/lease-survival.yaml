name: lease-survival
version: 1
summary: Live clients hold leases through a leader kill, a pause and a hung disk
source: 'etcd issue 15247, in which a leader whose disk had hung revoked the leases that its successor was renewing'
description: |
  Idle clients each hold one ephemeral key and renew its lease, as lock holders do, while
  a light write load runs. Each phase has new clients and one fault. Clients of the paused
  node are cut off, and are not counted if they lose their leases.

  A fault can expose a lease only if it outlasts the session timeout. The default timeouts
  differ between stores, from 5 to 20 s, so set the same session-timeout option to compare
  them. Phases whose fault cannot be injected are omitted. raftembed needs
  --option raftembed.placement=processes.
params:
  fault:
    default: all
    help: the phases that run
    presets:
      all: {kill: 1, pause: 1, hang: 1}
      kill: {kill: 1, pause: 0, hang: 0}
      pause: {kill: 0, pause: 1, hang: 0}
      hang-disk: {kill: 0, pause: 0, hang: 1}
  clients:
    default: 30
    help: number of sessions that hold an ephemeral key
  down:
    default: 75%
    help: how long each fault lasts, such as 12s, or a percentage of the duration
  duration:
    default: 32s
    help: how long each phase is measured; its fault is injected after 5 % of it
  warmup:
    default: 1s
    help: how long the writes run before the first phase
keys:
  space: shared
  choose: uniform
  count: 20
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
    think: 50ms
    for: $warmup
  - name: kill
    when: $fault.kill
    optional: true
    mix: {set: 1}
    think: 50ms
    live-clients: $clients
    for: $duration
    faults: [{do: kill, to: leader, at: 5%, for: $down}]
  - name: pause
    when: $fault.pause
    optional: true
    mix: {set: 1}
    think: 50ms
    live-clients: $clients
    for: $duration
    faults: [{do: pause, to: leader, at: 5%, for: $down}]
  - name: hang-disk
    when: $fault.hang
    optional: true
    mix: {set: 1}
    think: 50ms
    live-clients: $clients
    for: $duration
    faults: [{do: hang-disk, to: leader, at: 5%, for: $down}]
answers:
  question: Do live clients keep their leases when the leader fails?
  chart: bars
  figures: [lost-leases]
