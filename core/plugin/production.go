package plugin

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// doProduction executes an instruction for one of the requests that production clients
// send, such as a range read.
func doProduction(ctx context.Context, s driver.Session, i *driverpb.Instruction, outcome *driverpb.Outcome) error {
	switch i.Verb {
	case driverpb.Instruction_VERB_RANGE:
		return with(s, func(s driver.RangeReader) error {
			count, err := s.Range(ctx, i.Key, int(i.Limit), int(i.PageSize), func(key, value []byte) {
				outcome.Keys, outcome.Values = append(outcome.Keys, string(key)), append(outcome.Values, bytes.Clone(value))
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
