package load

import (
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// ClimbLimit is a limit on the latency of some operations: see [Phase.Climbs].
type ClimbLimit struct {
	Ops     []sample.Op   `json:"ops"`
	Latency time.Duration `json:"latency_ns"`
	Allowed float64       `json:"allowed"` // the fraction of the operations that may take longer
}
