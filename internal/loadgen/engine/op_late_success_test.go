package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// tardy acknowledges every create, but only after the timeout.
type tardy struct {
	driver.Driver
	loses bool
}

func (t tardy) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	timeout := setup.Timeout
	setup.Timeout = time.Minute
	store, err := t.Driver.Open(ctx, setup)
	return tardyStore{store, t.loses, 2 * timeout}, err
}

type tardyStore struct {
	driver.Store
	loses bool
	delay time.Duration
}

func (s tardyStore) Session(ctx context.Context, number int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, number)
	return tardySession{session, s}, err
}

type tardySession struct {
	driver.Session
	store tardyStore
}

func (s tardySession) Create(ctx context.Context, key, value []byte) error {
	time.Sleep(s.store.delay)
	if s.store.loses {
		return nil
	}
	return s.Session.Create(ctx, key, value)
}

func TestOverdueWriteIsATimeoutThatMustNotBeLost(t *testing.T) {
	const creates = 5
	for name, c := range map[string]struct {
		driver driver.Driver
		want   record.Result
	}{
		"kept":            {tardy{memory.Driver(), false}, record.Held},
		"lost":            {tardy{memory.Driver(), true}, record.Violated},
		"kept, pipelined": {&distant{Driver: tardy{memory.Driver(), false}, ahead: 16, executed: map[int][]string{}}, record.Held},
	} {
		t.Run(name, func(t *testing.T) {
			r := verifiedRun(t, inOrder(creates, sample.OpCreate), 1)
			r.Setup.Timeout = time.Millisecond
			var s sink
			if err := drivertest.Serve(t, c.driver).Run(t.Context(), r, &s); err != nil {
				t.Fatal(err)
			}
			if len(s.failures) != 1 || s.failures[0].Status != sample.Timeout.String() || s.failures[0].Count != creates {
				t.Errorf("failures: %+v, want %d timeouts", s.failures, creates)
			}
			if v := s.verdicts[0]["read-back"]; v.Result != c.want {
				t.Errorf("read-back: %+v, want %s", v, c.want)
			}
		})
	}
}
