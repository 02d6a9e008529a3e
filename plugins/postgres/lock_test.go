package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestAdvisoryLocks(t *testing.T) {
	rig := newSessionRig(t, driver.Setup{})
	held := func(n int) string { return fmt.Sprintf("count(*) = %d FROM pg_locks WHERE locktype = 'advisory'", n) }
	lock := func(ctx context.Context, s *session, prefix string) error {
		_, err := s.Lock(ctx, []byte(prefix))
		return err
	}
	t.Run("a cancelled wait leaves only the session's other locks", func(t *testing.T) {
		r := rig.sub(t)
		holder := r.client()
		quitter := r.client()
		r.must(lock(t.Context(), quitter, "/other/"))
		for round := range 20 {
			r.must(lock(t.Context(), holder, "/a/"))
			ctx, cancel := context.WithCancel(t.Context())
			waited := inBackground(func() error { return lock(ctx, quitter, "/a/") })
			r.await(waitingFor("advisory"))
			time.AfterFunc(time.Duration(round)*20*time.Microsecond, cancel) // races with the grant
			r.must(holder.Unlock(t.Context(), []byte("/a/")))
			if <-waited == nil {
				r.must(quitter.Unlock(t.Context(), []byte("/a/")))
			}
			r.await(held(1))
		}
	})
	t.Run("locks are in the driver's space, and one Unlock releases them", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		r.must(lock(t.Context(), s, "/a/"))
		r.must(lock(t.Context(), s, "/a/"))
		r.await(held(1) + " AND classid = {lockSpace} AND objsubid = 2")
		r.must(s.Unlock(t.Context(), []byte("/a/")))
		r.await(held(0))
	})
	t.Run("a lost connection loses its locks", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		var kinds []driver.IncidentKind
		s.store.Notify(func(i driver.Incident) { kinds = append(kinds, i.Kind) })
		r.must(lock(t.Context(), s, "/a/"))
		r.exec(r.admin, "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'")
		r.await(held(0))
		for _, want := range []error{driver.ErrUnavailable, driver.ErrNotFound} {
			if err := s.Unlock(t.Context(), []byte("/a/")); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		if !slices.Equal(kinds, []driver.IncidentKind{driver.SessionLost, driver.SessionExpired, driver.SessionResumed}) {
			t.Errorf("incidents: %v", kinds)
		}
	})
}

func TestOnlyAdvisoryLocksAreNative(t *testing.T) {
	for _, c := range []struct {
		locks, connections  string
		native, ineffective bool
	}{
		{advisoryLocks, "0", true, false},
		{storedLocks, "0", false, false},
		{advisoryLocks, "2", false, true},
		{storedLocks, "2", false, false},
	} {
		setup := plannedSetup(t, 1)
		setup.Options[locksOption.Name] = c.locks
		setup.Options[driver.OptionConnections] = c.connections
		g, err := Driver().Guarantees(t.Context(), setup)
		if err != nil {
			t.Fatal(err)
		}
		for _, capability := range lockCapabilities {
			if slices.Contains(g.Lacks, capability) == c.native || (g.Ineffective[locksOption.Name] != "") != c.ineffective {
				t.Errorf("%+v: lacks %v, and ignores %v", c, g.Lacks, g.Ineffective)
			}
		}
	}
}
