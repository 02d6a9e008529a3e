name: twins
paired: true
repeat: 6
stores: etcd
setups: [{name: a, nodes: 1}, {name: b, nodes: 1}]
workloads: [puts.yaml]
