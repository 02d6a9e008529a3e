package raftembed

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAwaitSurvivesFailover(t *testing.T) {
	testenv.Slow(t)
	for _, placement := range []string{embedded, processes} {
		t.Run(placement, func(t *testing.T) {
			t.Parallel()
			r := deploy(t, 3, "placement", placement)
			drivertest.OutlivesNode(t, r.session(0), r.session(1), func(ctx context.Context) error {
				return r.KillNode(ctx, r.Names()[0])
			})
		})
	}
}

// until waits for a condition, and fails the test after a minute.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// An abandoned session leaves only its keys behind, until they expire. TestMain checks for
// leaked goroutines.
func TestAbandonLeavesOnlyKeys(t *testing.T) {
	each(t, func(t *testing.T, r *rig) {
		dying, observer := r.session(0), r.session(1)
		events, err := dying.Watch(t.Context(), []byte("/e/"))
		if err != nil {
			t.Fatal(err)
		}
		key, err := dying.CreateEphemeralSequential(t.Context(), []byte("/e/s-"), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(dying.Abandon(), dying.Abandon(), dying.Close()); err != nil {
			t.Fatal(err)
		}
		for range events { // abandoning the session closes the channel
		}
		if _, err := observer.Get(t.Context(), []byte(key)); err != nil {
			t.Errorf("get the abandoned session's key: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := observer.AwaitAbsent(ctx, []byte(key)); err != nil {
			t.Errorf("the abandoned session's key did not expire: %v", err)
		}
	})
}
