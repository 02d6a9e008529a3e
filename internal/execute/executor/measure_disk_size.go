package executor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

var _ monitor.DiskSizer = (*node.Cluster)(nil)

// diskMeter returns nil if the run has no disk-size. The data of a shared cluster belongs to
// several runs.
func (r *running) diskMeter(ctx context.Context) monitor.DiskMeter {
	cluster, ok := r.deployment.cluster.(monitor.DiskSizer)
	if !ok || r.side.sharesCluster() {
		return nil
	}
	return func(stage load.Stage, at time.Duration) {
		if stage.Warmup {
			return
		}
		limited, cancel := context.WithTimeout(ctx, monitor.DiskSizeTimeout)
		defer cancel()
		switch size, err := cluster.DiskSize(limited); {
		case err != nil && ctx.Err() == nil:
			_ = r.writer.Event(record.Event{At: at, Kind: monitor.NoDiskSize, Detail: protocol.Line(r.hide(err.Error()))}) // see RunWriter
		case err == nil && size > 0: // without files, the data may be anywhere, such as in a container's volume
			monitor.WritePhaseValue(r.writer, record.PhaseValue{Phase: stage.Name, Name: metric.DiskSize, Value: float64(size)})
		}
	}
}
