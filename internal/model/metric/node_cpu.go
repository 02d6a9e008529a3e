package metric

// NodeCPU is the name of the metric for the CPU time of the node that used most, divided by the
// successful operations of the whole cluster.
const NodeCPU = "node-cpu"

// NoNodeCPUEvent is the kind of event that says why [NodeCPU] could not be measured in a phase.
const NoNodeCPUEvent = "no-node-cpu"

// nodeCPU completes the metric [NodeCPU].
func nodeCPU(m Metric) Metric {
	return recorded(m, "nodes that benchctl deployed as separate processes, and that ran and could be read throughout the phase; "+
		"before 0.10.0, also an unpaired phase of 3 whole seconds")
}
