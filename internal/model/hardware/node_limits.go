package hardware

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
)

// QuotaPeriod is the period in which a node may use its CPU quota. It is the default of Kubernetes and Docker,
// so a throttled node pauses for as long as it would there. Runs do not record it, so it must not change.
const QuotaPeriod = 100 * time.Millisecond

// NodeLimits are the limits of each node of a cluster. A limit of 0 means none.
type NodeLimits struct {
	MilliCPU int
	Memory   int64 // bytes
}

// ParseNodeLimits returns the limits for the values of the dimensions [dimension.NodeCPU] and [dimension.NodeMemory].
func ParseNodeLimits(cpu, memory string) NodeLimits {
	return NodeLimits{MilliCPU: int(math.Round(1000 * dimension.Cores(cpu))), Memory: dimension.Bytes(memory)}
}

// Cores returns the CPU quota in cores.
func (l NodeLimits) Cores() float64 { return float64(l.MilliCPU) / 1000 }
