package engine

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// laggingSession lists its only key from a given time on.
type laggingSession struct {
	driver.Session
	visible time.Time
	opened  bool
}

const laggingKey = "/q/n-1"

func (*laggingSession) CreateEphemeralSequential(context.Context, []byte, []byte) (string, error) {
	return laggingKey, nil
}

func (s *laggingSession) List(context.Context, []byte) ([]string, error) {
	if time.Now().Before(s.visible) {
		return nil, nil
	}
	return []string{laggingKey}, nil
}

func (s *laggingSession) Create(context.Context, []byte, []byte) error {
	s.opened = true
	return nil
}

func TestRecipesWaitForStaleReads(t *testing.T) {
	for name, c := range map[string]struct {
		reads    driver.Consistency
		lag      time.Duration
		succeeds bool
	}{
		"a replica that lags":    {driver.Stale, time.Second / 2, true},
		"lag beyond the timeout": {driver.Stale, 2 * time.Second, false},
		"a key that is gone":     {driver.Linearizable, time.Second / 2, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &laggingSession{visible: time.Now().Add(c.lag)}
			setup := driver.Setup{Reads: c.reads, Timeout: time.Second}
			r := recipe{worker: &worker{session: s, able: abilitiesOf(s), setup: setup, meeting: &meeting{threads: 1}}}
			_, err := r.queue(t.Context(), "/q/")
			if (err == nil) != c.succeeds {
				t.Errorf("%s: the lock: %v", name, err)
			}
			if c.reads != driver.Stale {
				return
			}
			s.visible = time.Now().Add(c.lag)
			err = r.awaitAll(t.Context(), "/q/", laggingKey, "/q-open")
			if (err == nil) != c.succeeds || s.opened != c.succeeds {
				t.Errorf("%s: the barrier: opened %t, %v", name, s.opened, err)
			}
		})
	}
}
