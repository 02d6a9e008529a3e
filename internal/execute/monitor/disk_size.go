package monitor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	NoDiskSize      = "no-disk-size" // the kind of event that says why a phase has no disk-size
	DiskSizeTimeout = 10 * time.Second
)

// DiskSizer is a Cluster that can measure its nodes' data: see node.Cluster.DiskSize.
type DiskSizer interface {
	DiskSize(ctx context.Context) (int64, error)
}

// DiskMeter archives the metric disk-size at the end of a stage.
type DiskMeter func(stage load.Stage, at time.Duration)
