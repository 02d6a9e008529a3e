package engine

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// call executes a single-request operation.
func (w *worker) call(ctx context.Context, op sample.Op) error {
	if w.phase.Bulk {
		return w.createBulk(ctx, w.operations.Key())
	}
	return requests[op](w, ctx, w.operations.Key())
}

// requests holds the operations that consist of a single request.
var requests = [sample.OpLimit]func(w *worker, ctx context.Context, key []byte) error{
	sample.OpCreate: func(w *worker, ctx context.Context, key []byte) error {
		if w.versions != nil {
			return w.created(w.able.versioned.CreateVersioned(ctx, key, w.operations.Value()))
		}
		return w.session.Create(ctx, key, w.operations.Value())
	},
	sample.OpSet: func(w *worker, ctx context.Context, key []byte) error {
		return w.session.Set(ctx, key, w.operations.Value())
	},
	sample.OpPut: func(w *worker, ctx context.Context, key []byte) error {
		return w.able.putter.Put(ctx, key, w.operations.Value())
	},
	sample.OpGet: func(w *worker, ctx context.Context, key []byte) error {
		value, err := w.session.Get(ctx, key)
		w.noteRead(value, err)
		return err
	},
	sample.OpDelete: func(w *worker, ctx context.Context, key []byte) error { return w.session.Delete(ctx, key) },
	sample.OpList: func(w *worker, ctx context.Context, key []byte) error {
		_, err := w.session.List(ctx, key)
		return err
	},
	sample.OpCreateEphemeral: func(w *worker, ctx context.Context, key []byte) error {
		return w.able.ephemeral.CreateEphemeral(ctx, key, w.operations.Value())
	},
	sample.OpCreateSequential: func(w *worker, ctx context.Context, key []byte) (err error) {
		w.numbered, err = w.able.sequential.CreateSequential(ctx, key, w.operations.Value())
		return err
	},
	sample.OpRange: func(w *worker, ctx context.Context, key []byte) error {
		_, err := w.able.ranger.Range(ctx, key, w.phase.Limit, w.phase.PageSize, nil)
		return err
	},
	sample.OpUpdate: func(w *worker, ctx context.Context, key []byte) error {
		return w.writeVersioned(ctx, sample.OpUpdate, key)
	},
	sample.OpConditionalDelete: func(w *worker, ctx context.Context, key []byte) error {
		return w.writeVersioned(ctx, sample.OpConditionalDelete, key)
	},
	sample.OpCreateLeased: func(w *worker, ctx context.Context, key []byte) error {
		return w.created(w.able.leased.CreateLeased(ctx, key, w.operations.Value(), cmp.Or(w.phase.TTL, load.DefaultTTL)))
	},
	sample.OpMulti:           (*worker).multi,
	sample.OpReadModifyWrite: (*worker).readModifyWrite,
	sample.OpTransaction: func(w *worker, ctx context.Context, _ []byte) error {
		return w.able.transactor.SetAll(ctx, w.operations.Keys(), w.operations.Values())
	},
}

// readModifyWrite reads a key with its version, and writes it if the version is unchanged.
// It retries on conflict until the operation timeout.
func (w *worker) readModifyWrite(ctx context.Context, key []byte) error {
	giveUp := time.Since(w.zero) + w.setup.Timeout
	for {
		value, version, err := w.able.compareAndSetter.GetVersion(ctx, key)
		w.noteRead(value, err)
		if err != nil {
			return err
		}
		_, err = w.able.compareAndSetter.CompareAndSet(ctx, key, w.operations.Value(), version)
		if !errors.Is(err, driver.ErrConflict) || time.Since(w.zero) > giveUp {
			return err
		}
	}
}

var stepKinds = [sample.OpLimit]driver.StepKind{
	sample.OpCreate: driver.StepCreate, sample.OpSet: driver.StepSet, sample.OpDelete: driver.StepDelete, sample.OpGet: driver.StepCheck,
}

// multi executes the generator's steps atomically.
func (w *worker) multi(ctx context.Context, _ []byte) error {
	w.steps = w.steps[:0]
	values := w.operations.Values()
	for i, key := range w.operations.Keys() {
		w.steps = append(w.steps, driver.Step{Kind: stepKinds[w.operations.Step(sample.OpMulti, i)], Key: key, Value: values[i]})
	}
	return w.able.multi.Multi(ctx, w.steps)
}
