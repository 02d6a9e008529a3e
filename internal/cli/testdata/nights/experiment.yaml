name: release
repeat: 12
stores: etcd
threads: [1, 50]
setups:
  - {nodes: 3}
workloads:
  - create-set-delete
