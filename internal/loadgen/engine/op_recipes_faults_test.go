package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

const (
	lossyTimeout = 250 * time.Millisecond
	lossyLatency = time.Millisecond
	lossyThreads = 3
	lossyRounds  = 8
)

// lossyStore is a store in virtual time whose sessions never expire. One request gets no answer, and an outage follows it.
type lossyStore struct {
	lost     int           // the number of that request, from 1
	executes bool          // only its reply is lost
	outage   time.Duration // the time for which all later requests fail

	mu       sync.Mutex
	keys     map[string]string
	sequence int
	requests int
	back     time.Time // the end of the outage
}

func (s *lossyStore) do(request func() error) error {
	time.Sleep(lossyLatency)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests++
	if s.requests == s.lost {
		s.back = time.Now().Add(s.outage)
		if s.executes {
			_ = request()
		}
		return driver.ErrTimeout
	}
	if time.Now().Before(s.back) {
		return driver.ErrUnavailable
	}
	return request()
}

func (s *lossyStore) await(ctx context.Context, key []byte, present bool) error {
	for ctx.Err() == nil {
		s.mu.Lock()
		_, found := s.keys[string(key)]
		down := time.Until(s.back)
		s.mu.Unlock()
		if found == present && down <= 0 {
			return nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(max(down, lossyLatency)):
		}
	}
	return ctx.Err()
}

type lossySession struct {
	driver.Session
	*lossyStore
	name string
}

func (s lossySession) AwaitPresent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, true)
}

func (s lossySession) AwaitAbsent(ctx context.Context, key []byte) error {
	return s.await(ctx, key, false)
}

func (s lossySession) Create(_ context.Context, key, value []byte) error {
	return s.do(func() error {
		if _, found := s.keys[string(key)]; found {
			return driver.ErrExists
		}
		s.keys[string(key)] = string(value)
		return nil
	})
}

func (s lossySession) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return s.Create(ctx, key, value)
}

// CreateEphemeralSequential returns another thread's key with an error, as a driver may that guesses the next number.
func (s lossySession) CreateEphemeralSequential(_ context.Context, prefix, value []byte) (key string, err error) {
	err = s.do(func() error {
		s.sequence++
		key = fmt.Sprintf("%s%010d", prefix, s.sequence)
		s.keys[key] = string(value)
		return nil
	})
	if err != nil {
		key = fmt.Sprintf("%s%010d", prefix, 1)
	}
	return key, err
}

func (s lossySession) Get(_ context.Context, key []byte) (value []byte, err error) {
	err = s.do(func() error {
		text, found := s.keys[string(key)]
		if !found {
			return driver.ErrNotFound
		}
		value = []byte(text)
		return nil
	})
	return value, err
}

func (s lossySession) Delete(_ context.Context, key []byte) error {
	return s.do(func() error {
		if _, found := s.keys[string(key)]; !found {
			return driver.ErrNotFound
		}
		delete(s.keys, string(key))
		return nil
	})
}

func (s lossySession) List(_ context.Context, prefix []byte) (keys []string, err error) {
	err = s.do(func() error {
		keys = moreslices.Filter(slices.Sorted(maps.Keys(s.keys)), func(key string) bool { return strings.HasPrefix(key, string(prefix)) })
		return nil
	})
	return keys, err
}

// Lock is not re-entrant, so a session that has left its key behind waits for itself.
func (s lossySession) Lock(ctx context.Context, prefix []byte) (int64, error) {
	for {
		err := s.Create(ctx, prefix, []byte(s.name))
		if driver.Classify(err) != driver.Exists {
			return 0, err
		}
		if err := s.AwaitAbsent(ctx, prefix); err != nil {
			return 0, err
		}
	}
}

func (s lossySession) Unlock(_ context.Context, prefix []byte) error {
	return s.do(func() error {
		if s.keys[string(prefix)] != s.name {
			return driver.ErrNotFound
		}
		delete(s.keys, string(prefix))
		return nil
	})
}

// contend has several threads execute a recipe repeatedly, and returns the status of each thread's last operation.
func (s *lossyStore) contend(t *testing.T, op sample.Op, native bool) (workers []*worker, last []sample.Status) {
	s.keys = map[string]string{}
	shared := &meeting{threads: lossyThreads, nativeLock: native, exclusion: newExclusion()}
	l := &load.Load{
		Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1},
		Phases: []load.Phase{{Mix: []load.Share{{Op: op, Weight: 1}}}},
	}
	zero := time.Now()
	last = make([]sample.Status, lossyThreads)
	var running sync.WaitGroup
	for thread := range lossyThreads {
		session := lossySession{lossyStore: s, name: fmt.Sprint(thread)}
		w := &worker{
			session: session, able: abilitiesOf(session), setup: driver.Setup{Timeout: lossyTimeout}, meeting: shared, zero: zero,
			operations: load.NewGenerator(l, 1, thread, lossyThreads, "/k"), samples: newRing(1 << 10),
		}
		w.thread = thread
		w.operations.StartPhase(0)
		workers = append(workers, w)
		running.Go(func() {
			time.Sleep(time.Duration(thread) * time.Microsecond) // this fixes the order of the requests
			for range lossyRounds {
				w.operations.Next()
				start := time.Since(zero)
				_, last[thread], _ = w.compose(t.Context(), op, start, start)
			}
		})
	}
	running.Wait()
	return workers, last
}

func hasUnsampledTime(w *worker) bool {
	samples := w.samples.into.samples[:w.samples.next]
	for i := 1; i < len(samples); i++ {
		if time.Duration(samples[i].Start-samples[i-1].End()) > 2*lossyLatency {
			return true
		}
	}
	return false
}

// Whichever request gets no answer, all threads go on once the store is back, and leave nothing in a queue.
func TestLawRecipesSurviveALostRequest(t *testing.T) {
	t.Parallel()
	const limit = load.RecipeTimeoutMultiple * lossyTimeout
	for name, c := range map[string]struct {
		op     sample.Op
		native bool
	}{
		"lock":        {sample.OpLock, false},
		"native lock": {sample.OpLock, true},
		"election":    {sample.OpElection, false},
		"barrier":     {sample.OpBarrierEnter, false},
	} {
		for _, outage := range []time.Duration{0, 2 * lossyTimeout, limit + lossyTimeout} {
			for lost := 1; lost <= 20; lost++ {
				for _, executes := range []bool{false, true} {
					s := &lossyStore{lost: lost, executes: executes, outage: outage}
					synctest.Test(t, func(t *testing.T) {
						fault := fmt.Sprintf("%s, request %d, executed %t, outage %v", name, lost, executes, outage)
						workers, last := s.contend(t, c.op, c.native)
						if took := time.Since(s.back); took > lossyTimeout {
							t.Errorf("%s: the threads needed %v after the outage", fault, took)
						}
						if slices.Max(last) != sample.OK {
							t.Errorf("%s: the last operations ended with %v", fault, last)
						}
						if c.op != sample.OpElection && slices.ContainsFunc(workers, hasUnsampledTime) {
							t.Errorf("%s: the samples omit a part of the outage", fault)
						}
						if c.op == sample.OpBarrierEnter {
							return
						}
						reported := slices.ContainsFunc(workers, func(w *worker) bool { return len(w.failed)+len(w.failedCleanups) > 0 })
						verdict := workers[0].meeting.exclusion.verdict(false, true)
						if len(s.keys) > 0 || !reported || verdict.Result != record.Held {
							t.Errorf("%s: keys %v, failure reported %t, %+v", fault, s.keys, reported, verdict)
						}
					})
				}
			}
		}
	}
}
