package executor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

const (
	noDiskSize      = "no-disk-size" // the kind of event that says why a phase has no disk-size
	diskSizeTimeout = 10 * time.Second
)

// diskMeter archives the metric disk-size at the end of a stage.
type diskMeter func(stage load.Stage, at time.Duration)

// diskMeter returns nil if the run has no disk-size. The data of a shared cluster belongs to
// several runs.
func (r *running) diskMeter(ctx context.Context) diskMeter {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed || r.side.sharesCluster() {
		return nil
	}
	return func(stage load.Stage, at time.Duration) {
		if stage.Warmup {
			return
		}
		limited, cancel := context.WithTimeout(ctx, diskSizeTimeout)
		defer cancel()
		switch size, err := cluster.DiskSize(limited); {
		case err != nil && ctx.Err() == nil:
			_ = r.writer.Event(record.Event{At: at, Kind: noDiskSize, Detail: protocol.Line(r.hide(err.Error()))}) // see RunWriter
		case err == nil && size > 0: // without files, the data may be anywhere, such as in a container's volume
			writePhaseValue(r.writer, record.PhaseValue{Phase: stage.Name, Name: metric.DiskSize, Value: float64(size)})
		}
	}
}
