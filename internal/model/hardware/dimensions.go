package hardware

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
)

// Dimensions returns the latencies by the dimension that holds each.
func (l Latencies) Dimensions() map[*dimension.Dimension]time.Duration {
	return map[*dimension.Dimension]time.Duration{
		dimension.Disk:     l.Disk,
		dimension.Distance: l.Distance,
		dimension.Fsync:    l.Fsync,
	}
}
