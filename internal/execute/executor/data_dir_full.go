package executor

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/freespace"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// This file keeps a data or log directory that fills up from counting against the store.

// spaceWatcher is a Cluster that can watch the file systems of its nodes: see node.Cluster.WatchSpace.
type spaceWatcher interface {
	WatchSpace(ctx context.Context) (stop func() []freespace.Low)
}

var _ spaceWatcher = (*node.Cluster)(nil)

// spaceWatch watches a run's data directories until the first call of `stop`.
type spaceWatch struct{ stop func() []freespace.Low }

func (r *running) watchSpace(ctx context.Context) spaceWatch {
	cluster, ok := r.deployment.cluster.(spaceWatcher)
	if !ok {
		return spaceWatch{func() []freespace.Low { return nil }}
	}
	return spaceWatch{sync.OnceValue(cluster.WatchSpace(ctx))}
}

// mayBeLackOfSpace reports whether a server that cannot write would explain a failure.
func mayBeLackOfSpace(f record.Failure, faulty bool) bool {
	unanswered := f.Status == sample.Timeout.String() || f.Status == sample.Unavailable.String()
	return f.Status == sample.Other.String() || unanswered && !faulty
}

// checkSpace stops the watch, and returns the run's failure. That is the load's `failure`, which may be nil, unless
// a data or log directory has filled up: then the run fails with that cause.
func (r *running) checkSpace(ctx context.Context, space spaceWatch, s *sink, failure error) error {
	troubled := failure != nil && ctx.Err() == nil || s.troubled || len(r.losses.Warnings()) > 0
	for _, low := range space.stop() {
		part := "data"
		remedy := usererr.FreeDataDir
		if low.OfLog {
			part = "log"
			remedy = usererr.OtherLogDir
		}
		switch {
		case low.Exhausted(), troubled && low.Scarce():
			w := warning.DataDirFull.New(warning.String("part", part), warning.Detail(low.String()))
			r.warn(w)
			if failure == nil {
				return usererr.With(remedy, errors.New(w.Message))
			}
			return usererr.With(remedy, fmt.Errorf("%s; %w", w.Message, failure))
		case troubled && low.Err != nil && r.execution.contact.confirm() == nil:
			r.warn(warning.DataDirUnknown.New(warning.String("part", part), warning.Detail(low.String())))
		}
	}
	return failure
}
