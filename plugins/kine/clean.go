package kine

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanBatchSize limits the keys that Clean lists per request.
const cleanBatchSize = 1000

// Clean deletes the keys below prefix and their compaction key. kine cannot delete a range.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	patient := &store{setup: s.setup, endpoints: s.endpoints, tls: s.tls}
	patient.setup.Timeout = max(s.setup.Timeout, driver.AskWithin) // a write may wait seconds for SQLite's lock
	cleaner, err := patient.open(ctx, 0)
	if err != nil {
		return err
	}
	defer cleaner.Close()
	for {
		found, err := cleaner.keys(ctx, prefix, cleanBatchSize)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			break
		}
		for _, kv := range found {
			// If a key has changed meanwhile, the next list returns it again.
			_, err := cleaner.DeleteVersion(ctx, kv.Key, kv.ModRevision)
			if err == nil {
				driver.ReportProgress(ctx)
			} else if !errors.Is(err, driver.ErrNotFound) && !errors.Is(err, driver.ErrConflict) {
				return err
			}
		}
	}
	if err := cleaner.Delete(ctx, s.compactKey(prefix)); !errors.Is(err, driver.ErrNotFound) {
		return err
	}
	return nil
}
