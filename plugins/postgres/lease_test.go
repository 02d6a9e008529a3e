package postgres

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestLeases(t *testing.T) {
	rig := newSessionRig(t, driver.Setup{Options: map[string]string{driver.OptionSessionTimeout: "3s"}})
	t.Run("another store expires the keys of a dead one", func(t *testing.T) {
		r := rig.sub(t)
		events := r.watch(t.Context(), r.client(), "/dead/")
		owner := r.client()
		r.must(owner.CreateEphemeral(t.Context(), []byte("/dead/a"), nil))
		r.must(owner.Abandon())
		r.must(owner.store.Close())
		r.expect(events, driver.Created, "/dead/a", nil)
		r.expect(events, driver.Deleted, "/dead/a", nil)
	})
	t.Run("an expired lease is reported and replaced", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		incidents := make(chan driver.Incident, 10)
		s.store.Notify(func(i driver.Incident) { incidents <- i })
		r.must(s.CreateEphemeral(t.Context(), []byte("/expired"), nil))
		r.exec(r.admin, "UPDATE {schema}.leases SET expires = now() - interval '1 second'")
		if incident := <-incidents; incident.Kind != driver.SessionExpired {
			t.Errorf("got %+v", incident)
		}
		r.must(s.AwaitAbsent(t.Context(), []byte("/expired")))
		r.must(s.CreateEphemeral(t.Context(), []byte("/expired"), nil))
		r.must(s.Close())
		r.await("NOT EXISTS (SELECT FROM {schema}.leases)")
	})
}
