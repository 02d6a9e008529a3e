name: slowdown
paired: true
repeat: 8
stores: etcd
setups: [{name: default, nodes: 1}, {name: limited, nodes: 1, env: {ETCD_BACKEND_BATCH_LIMIT: 40}}]
workloads: [puts.yaml]
