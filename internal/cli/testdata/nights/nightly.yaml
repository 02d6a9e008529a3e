name: nightly
repeat: 6
paired: true
stores: etcd
threads: 50
setups:
  - {name: baseline, nodes: 3}
  - {name: candidate, nodes: 3}
workloads:
  - read-write
