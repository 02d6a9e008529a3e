package postgres

import (
	"fmt"
	"strings"
	"testing"
	"time"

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
	t.Run("each session commits its own renewals, even while it waits for a lock", func(t *testing.T) {
		r := rig.sub(t)
		opened := r.open(time.Minute)
		sessions := []*session{r.session(opened, 0), r.session(opened, 1), r.session(opened, 2)}
		var ids []string
		for i, s := range sessions {
			r.must(s.CreateEphemeral(t.Context(), fmt.Appendf(nil, "/own/%d", i), nil))
			ids = append(ids, fmt.Sprint(s.lease.id))
		}
		_, err := sessions[0].Lock(t.Context(), []byte("/own/lock/"))
		r.must(err)
		waiting := inBackground(func() error {
			_, err := sessions[1].Lock(t.Context(), []byte("/own/lock/"))
			return err
		})
		r.await(waitingFor("advisory"))
		r.exec(r.admin, "CREATE TEMPORARY TABLE earlier AS TABLE {schema}.leases")
		r.await("count(DISTINCT l.xmin::text) = 3 FROM {schema}.leases l JOIN earlier e USING (id) " +
			"WHERE l.expires > e.expires AND id IN (" + strings.Join(ids, ", ") + ")")
		r.must(sessions[0].Unlock(t.Context(), []byte("/own/lock/")))
		r.must(<-waiting)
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
