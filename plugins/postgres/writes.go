package postgres

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// firstVersion is the default of the column `version`.
const firstVersion = 1

// Create inserts a row.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	return s.exec(ctx, s.writer, driver.ErrExists, nil, sqlCreate, key, value)
}

// Set updates a row. An ephemeral key stays ephemeral.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	return s.exec(ctx, s.writer, driver.ErrNotFound, nil, sqlSet, key, value)
}

// Put inserts or updates a row. An ephemeral key stays ephemeral.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return s.exec(ctx, s.writer, nil, nil, sqlPut, key, value)
}

// Delete deletes a row.
func (s *session) Delete(ctx context.Context, key []byte) error {
	return s.exec(ctx, s.writer, driver.ErrNotFound, nil, sqlDelete, key)
}

// CreateSequential takes the prefix's next number and inserts the key, in one statement.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	const noLease = 0
	row := func(columns [][]byte) { key = string(columns[0]) }
	err = s.exec(ctx, s.writer, nil, row, sqlCreateSequential, prefix, value, s.numbers[0].of(noLease))
	return key, err
}

// CreateVersioned is Create.
func (s *session) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	return firstVersion, s.Create(ctx, key, value)
}

// CreateLeased inserts a row with an expiry time.
func (s *session) CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (int64, error) {
	return firstVersion, s.exec(ctx, s.writer, driver.ErrExists, nil, sqlCreateLeased, key, value, s.numbers[0].of(ttl.Microseconds()))
}

// CompareAndSet is Update.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	return s.Update(ctx, key, value, version)
}

// Update updates a row that has the version. The key keeps its lease or its expiry time.
func (s *session) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	return s.writeIf(ctx, sqlUpdate, key, value, s.numbers[0].of(version))
}

// UpdateLeased is like Update, and sets the expiry time.
func (s *session) UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (int64, error) {
	return s.writeIf(ctx, sqlUpdateLeased, key, value, s.numbers[0].of(version), s.numbers[1].of(ttl.Microseconds()))
}

// DeleteVersion deletes a row that has the version.
func (s *session) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	return s.writeIf(ctx, sqlDeleteVersion, key, s.numbers[0].of(version))
}

// writeIf executes a statement that the function `conditional` has declared.
func (s *session) writeIf(ctx context.Context, sql statement, parameters ...[]byte) (version int64, err error) {
	found := false
	err = s.exec(ctx, s.writer, nil, func(columns [][]byte) {
		found = columns[0] != nil
		if found {
			version = decodeBigint(columns[0])
		}
	}, sql, parameters...)
	switch {
	case err != nil:
		return 0, err
	case !found:
		return 0, driver.ErrNotFound
	case version < 0:
		return -version, driver.ErrConflict
	}
	return version, nil
}

// SetAll is a Multi that only sets.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	s.steps = s.steps[:0]
	for i, key := range keys {
		s.steps = append(s.steps, driver.Step{Kind: driver.StepSet, Key: key, Value: values[i]})
	}
	return s.transact(ctx)
}

// Multi sends the steps as the statements of one transaction, in one round trip.
func (s *session) Multi(ctx context.Context, steps []driver.Step) error {
	s.steps = append(s.steps[:0], steps...)
	return s.transact(ctx)
}

// transact locks rows in the order of their keys, so that transactions do not deadlock.
func (s *session) transact(ctx context.Context) error {
	defer clear(s.steps)
	slices.SortFunc(s.steps, func(a, b driver.Step) int { return bytes.Compare(a.Key, b.Key) })
	return s.call(ctx, s.writer, func(c *conn) error {
		for _, step := range s.steps {
			switch step.Kind {
			case driver.StepCreate:
				c.queue(sqlStepCreate, step.Key, step.Value)
			case driver.StepSet:
				c.queue(sqlStepSet, step.Key, step.Value)
			case driver.StepDelete:
				c.queue(sqlStepDelete, step.Key)
			case driver.StepCheck:
				c.queue(sqlStepCheck, step.Key)
			}
		}
		return c.roundTrip(nil)
	})
}
