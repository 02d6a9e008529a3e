package consul

import (
	"context"
	"errors"
	"net/http"

	"github.com/benchctl/benchctl/core/driver"
)

func absent(key []byte) step { return step{Verb: "check-not-exists", Key: nameOf(key)} }

// CreateVersioned creates a key in a transaction, because a plain write returns no index.
func (s *session) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	version, err := s.commit(ctx, absent(key), set(key, value))
	return int64(version), err
}

// Update writes a key if it has the given modify index.
func (s *session) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	write := set(key, value)
	write.Verb, write.Index = "cas", uint64(version)
	return s.ifVersion(ctx, key, write)
}

// DeleteVersion deletes a key if it has the given modify index.
func (s *session) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	current, err := s.ifVersion(ctx, key, step{Verb: "delete-cas", Key: nameOf(key), Index: uint64(version)})
	if err != nil {
		return current, err
	}
	return 0, nil
}

// ifVersion executes a conditional step. After a conflict it reads the current index, which
// Consul's error does not include.
func (s *session) ifVersion(ctx context.Context, key []byte, write step) (int64, error) {
	var version uint64
	err := s.do(ctx, func(ctx context.Context) (err error) {
		version, err = s.transact(ctx, present(key), write)
		if !errors.Is(err, driver.ErrConflict) {
			return err
		}
		r, err := s.connection.send(ctx, http.MethodGet, "/v1/kv"+string(key)+"?raw&consistent", nil)
		switch {
		case err != nil:
			return err
		case r.status == http.StatusNotFound:
			return driver.ErrNotFound
		}
		version = r.index
		return driver.ErrConflict
	})
	return int64(version), err
}

// Multi sends one transaction, in which a check precedes each write.
func (s *session) Multi(ctx context.Context, steps []driver.Step) error {
	all := make([]step, 0, 2*len(steps))
	for _, one := range steps {
		switch one.Kind {
		case driver.StepCreate:
			all = append(all, absent(one.Key), set(one.Key, one.Value))
		case driver.StepSet:
			all = append(all, present(one.Key), set(one.Key, one.Value))
		case driver.StepDelete:
			all = append(all, present(one.Key), step{Verb: "delete", Key: nameOf(one.Key)})
		default:
			all = append(all, present(one.Key))
		}
	}
	_, err := s.commit(ctx, all...)
	return err
}
