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

// watchSpace watches a run's data directories until the first call of `stop`.
func (r *running) watchSpace(ctx context.Context) (stop func() []freespace.Low) {
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if !deployed {
		return func() []freespace.Low { return nil }
	}
	return sync.OnceValue(cluster.WatchSpace(ctx))
}

// mayBeLackOfSpace reports whether a server that cannot write would explain a failure.
func mayBeLackOfSpace(f record.Failure, faulty bool) bool {
	unanswered := f.Status == sample.Timeout.String() || f.Status == sample.Unavailable.String()
	return f.Status == sample.Other.String() || unanswered && !faulty
}

// checkSpace stops the watch, and returns the run's failure. That is the load's `failure`, which may be nil, unless
// a data or log directory has filled up: then the run fails with that cause.
func (r *running) checkSpace(ctx context.Context, stopWatch func() []freespace.Low, s *sink, failure error) error {
	troubled := failure != nil && ctx.Err() == nil || s.troubled || len(r.losses.Warnings()) > 0
	for _, low := range stopWatch() {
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
