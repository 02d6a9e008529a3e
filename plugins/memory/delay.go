package memory

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// delayOption adds a known latency to every operation, to check that comparisons detect
// it.
var delayOption = driver.Option{
	Name: "delay", Type: driver.Duration, Default: "0s",
	Help: "extra latency of every operation; spent in a busy loop, because timers are not precise enough",
}

// slow is a store that adds a delay to every operation.
type slow struct {
	*store
	delay time.Duration
}

func (s slow) Session(context.Context, int) (driver.Session, error) {
	return &slowSession{session{store: s.store}, s.delay}, nil
}

type slowSession struct {
	session
	delay time.Duration
}

func (s *slowSession) wait() {
	end := time.Now().Add(s.delay)
	for time.Now().Before(end) {
		continue
	}
}

func (s *slowSession) Create(ctx context.Context, key, value []byte) error {
	s.wait()
	return s.session.Create(ctx, key, value)
}

func (s *slowSession) Set(ctx context.Context, key, value []byte) error {
	s.wait()
	return s.session.Set(ctx, key, value)
}

func (s *slowSession) Get(ctx context.Context, key []byte) ([]byte, error) {
	s.wait()
	return s.session.Get(ctx, key)
}

func (s *slowSession) Delete(ctx context.Context, key []byte) error {
	s.wait()
	return s.session.Delete(ctx, key)
}

func (s *slowSession) List(ctx context.Context, prefix []byte) ([]string, error) {
	s.wait()
	return s.session.List(ctx, prefix)
}

func (s *slowSession) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	s.wait()
	return s.session.CreateVersioned(ctx, key, value)
}

func (s *slowSession) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	s.wait()
	return s.session.Update(ctx, key, value, version)
}

func (s *slowSession) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	s.wait()
	return s.session.DeleteVersion(ctx, key, version)
}

func (s *slowSession) Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (int, error) {
	s.wait()
	return s.session.Range(ctx, prefix, limit, pageSize, visit)
}

func (s *slowSession) Multi(ctx context.Context, steps []driver.Step) error {
	s.wait()
	return s.session.Multi(ctx, steps)
}

func (s *slowSession) Share() (driver.Session, error) {
	return &slowSession{session{store: s.store}, s.delay}, nil
}
