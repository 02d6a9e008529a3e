package plugin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

var (
	errIncapable = errors.New("the driver's sessions do not support this operation")
	errUneven    = errors.New("the request has different numbers of keys and values")
)

// with calls the function `use` if the session implements the optional interface Capable,
// and otherwise returns errIncapable.
func with[Capable any](s driver.Session, use func(Capable) error) error {
	capable, ok := s.(Capable)
	if !ok {
		return errIncapable
	}
	return use(capable)
}

// do executes a session instruction that has a single outcome.
func do(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error {
	switch i.Verb {
	case driverpb.Instruction_VERB_EXECUTE:
		return executeOne(ctx, s, i, outcome)
	case driverpb.Instruction_VERB_GET_VERSION:
		return with(s, func(s driver.CompareAndSetter) (err error) {
			outcome.Value, outcome.Version, err = s.GetVersion(ctx, i.Key)
			return err
		})
	case driverpb.Instruction_VERB_COMPARE_AND_SET:
		return with(s, func(s driver.CompareAndSetter) (err error) {
			outcome.Version, err = s.CompareAndSet(ctx, i.Key, i.Value, i.Version)
			return err
		})
	case driverpb.Instruction_VERB_SYNC:
		return with(s, func(s driver.Syncer) error { return s.Sync(ctx) })
	case driverpb.Instruction_VERB_SET_ALL:
		if len(i.Keys) != len(i.Values) {
			return errUneven
		}
		return with(s, func(s driver.Transactor) error { return s.SetAll(ctx, i.Keys, i.Values) })
	case driverpb.Instruction_VERB_CREATE_EPHEMERAL_SEQUENTIAL:
		return with(s, func(s driver.EphemeralSequentialCreator) (err error) {
			outcome.Keys = make([]string, 1)
			outcome.Keys[0], err = s.CreateEphemeralSequential(ctx, i.Key, i.Value)
			return err
		})
	case driverpb.Instruction_VERB_AWAIT_PRESENT:
		return with(s, func(s driver.Awaiter) error { return s.AwaitPresent(ctx, i.Key) })
	case driverpb.Instruction_VERB_AWAIT_ABSENT:
		return with(s, func(s driver.Awaiter) error { return s.AwaitAbsent(ctx, i.Key) })
	case driverpb.Instruction_VERB_LOCK:
		return with(s, func(s driver.Locker) (err error) {
			outcome.Version, err = s.Lock(ctx, i.Key)
			return err
		})
	case driverpb.Instruction_VERB_UNLOCK:
		return with(s, func(s driver.Locker) error { return s.Unlock(ctx, i.Key) })
	case driverpb.Instruction_VERB_CAMPAIGN:
		return with(s, func(s driver.Elector) (err error) {
			outcome.Version, err = s.Campaign(ctx, i.Key)
			return err
		})
	case driverpb.Instruction_VERB_RESIGN:
		return with(s, func(s driver.Elector) error { return s.Resign(ctx, i.Key) })
	case driverpb.Instruction_VERB_ABANDON:
		return with(s, func(s driver.Abandoner) error { return s.Abandon() })
	case driverpb.Instruction_VERB_CLOSE_SESSION:
		return s.Close()
	}
	return doProduction(ctx, s, i, outcome)
}

// executeOne executes a single-request operation.
func executeOne(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error {
	op := sample.Op(i.Op)
	if int(op) >= sample.OpLimit || requests[op] == nil {
		return fmt.Errorf("operation %s cannot be sent as a single request", op)
	}
	return requests[op](ctx, s, i, outcome)
}

var requests = [sample.OpLimit]func(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error{
	sample.OpCreate: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, _ *driverpb.Outcome) error {
		return s.Create(ctx, i.Key, i.Value)
	},
	sample.OpSet: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, _ *driverpb.Outcome) error {
		return s.Set(ctx, i.Key, i.Value)
	},
	sample.OpGet: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) (err error) {
		outcome.Value, err = s.Get(ctx, i.Key)
		return err
	},
	sample.OpDelete: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, _ *driverpb.Outcome) error {
		return s.Delete(ctx, i.Key)
	},
	sample.OpList: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) (err error) {
		outcome.Keys, err = s.List(ctx, i.Key)
		return err
	},
	sample.OpPut: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, _ *driverpb.Outcome) error {
		return with(s, func(s driver.Putter) error { return s.Put(ctx, i.Key, i.Value) })
	},
	sample.OpCreateEphemeral: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, _ *driverpb.Outcome) error {
		return with(s, func(s driver.EphemeralCreator) error { return s.CreateEphemeral(ctx, i.Key, i.Value) })
	},
	sample.OpCreateSequential: func(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error {
		return with(s, func(s driver.SequentialCreator) (err error) {
			outcome.Keys = make([]string, 1)
			outcome.Keys[0], err = s.CreateSequential(ctx, i.Key, i.Value)
			return err
		})
	},
}

// doProduction executes an instruction for one of the requests that production clients
// send, such as a range read.
func doProduction(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error {
	switch i.Verb {
	case driverpb.Instruction_VERB_RANGE:
		return with(s, func(s driver.RangeReader) error {
			count, err := s.Range(ctx, i.Key, int(i.Limit), int(i.PageSize), func(key, value []byte) {
				outcome.Keys = append(outcome.Keys, string(key))
				outcome.Values = append(outcome.Values, bytes.Clone(value))
			})
			if err == nil && count != len(outcome.Keys) {
				return fmt.Errorf("the range visited %d keys, but returned the count %d", len(outcome.Keys), count)
			}
			return err
		})
	case driverpb.Instruction_VERB_CREATE_VERSIONED:
		return with(s, func(s driver.VersionedWriter) (err error) {
			outcome.Version, err = s.CreateVersioned(ctx, i.Key, i.Value)
			return err
		})
	case driverpb.Instruction_VERB_UPDATE:
		return with(s, func(s driver.VersionedWriter) (err error) {
			outcome.Version, err = s.Update(ctx, i.Key, i.Value, i.Version)
			return err
		})
	case driverpb.Instruction_VERB_DELETE_VERSION:
		return with(s, func(s driver.VersionedWriter) (err error) {
			outcome.Version, err = s.DeleteVersion(ctx, i.Key, i.Version)
			return err
		})
	case driverpb.Instruction_VERB_CREATE_LEASED:
		return with(s, func(s driver.LeasedCreator) (err error) {
			outcome.Version, err = s.CreateLeased(ctx, i.Key, i.Value, time.Duration(i.TtlNs))
			return err
		})
	case driverpb.Instruction_VERB_UPDATE_LEASED:
		_, offered := s.(driver.LeasedUpdater)
		outcome.NotOffered = !offered
		return with(s, func(s driver.LeasedUpdater) (err error) {
			outcome.Version, err = s.UpdateLeased(ctx, i.Key, i.Value, i.Version, time.Duration(i.TtlNs))
			return err
		})
	case driverpb.Instruction_VERB_MULTI:
		return with(s, func(s driver.MultiWriter) error {
			steps, err := stepsOf(i)
			if err != nil {
				return err
			}
			return s.Multi(ctx, steps)
		})
	case driverpb.Instruction_VERB_COMPACT_HISTORY:
		return with(s, func(s driver.HistoryCompactor) (err error) {
			outcome.Compacted, err = s.CompactHistory(ctx, i.Key)
			return err
		})
	}
	return fmt.Errorf("unknown request verb %v", i.Verb)
}

func stepsOf(i *driverpb.Instruction) ([]driver.Step, error) {
	if len(i.Kinds) == 0 || len(i.Keys) != len(i.Kinds) || len(i.Values) != len(i.Kinds) {
		return nil, fmt.Errorf("a multi needs at least one step, with a kind, a key and a value each: got %d, %d and %d",
			len(i.Kinds), len(i.Keys), len(i.Values))
	}
	steps := make([]driver.Step, len(i.Kinds))
	for n, kind := range i.Kinds {
		if kind < int32(driver.StepCreate) || kind > int32(driver.StepCheck) {
			return nil, fmt.Errorf("step %d has the unknown kind %d", n, kind)
		}
		steps[n] = driver.Step{Kind: driver.StepKind(kind), Key: i.Keys[n], Value: i.Values[n]}
	}
	return steps, nil
}

// share opens a handle on a session. The instruction's field `target` gives the handle's
// session number.
func (c *conversation) share(s driver.Session, i *driverpb.Instruction) error {
	return with(s, func(s driver.Sharer) error {
		handle, err := s.Share()
		if err == nil {
			c.serve(int32(i.Target), handle)
		}
		return err
	})
}
