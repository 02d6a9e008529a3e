package drivertest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// ReplacesMembers tests a driver.MemberReplacer on three nodes. It destroys the leader and
// its data, replaces it, and kills a second node. The cluster then has a quorum only with
// the new node, and must still hold the acknowledged keys and accept writes.
func ReplacesMembers(t *testing.T, d driver.Driver, setup driver.Setup) {
	t.Helper()
	const keys = 50
	setup.Nodes = 3
	deployed := Deploy(t, d, setup)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute) // covers two elections and a restart on a busy machine
	defer cancel()
	must := func(doing string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", doing, err)
		}
	}
	within := func(do func(driver.Session) error) error {
		store, err := d.Open(ctx, deployed.Setup)
		if err != nil {
			return err
		}
		defer store.Close()
		s, err := store.Session(ctx, 0)
		if err != nil {
			return err
		}
		return errors.Join(do(s), s.Close())
	}
	must("write", within(func(s driver.Session) error {
		for i := range keys {
			if err := s.Create(ctx, fmt.Appendf(nil, "/replaced/%d", i), []byte("1")); err != nil {
				return err
			}
		}
		return nil
	}))
	lost, err := deployed.Leader(ctx)
	must("find the leader", err)
	must("kill the leader and remove its data", deployed.LoseNode(ctx, lost))
	at := slices.Index(deployed.Names(), lost)
	must("replace the lost node", driver.Operate(ctx, d, deployed.Setup, driver.CapabilityReplaceMember, deployed.Endpoints()[at]))
	must("start the new node", deployed.StartNode(ctx, lost))
	must("kill another node", deployed.KillNode(ctx, deployed.Names()[(at+1)%3]))
	for {
		err := within(func(s driver.Session) error {
			there, err := s.List(ctx, []byte("/replaced/"))
			if err == nil && len(there) != keys {
				t.Fatalf("found %d of %d keys", len(there), keys)
			}
			return errors.Join(err, s.Set(ctx, []byte("/replaced/0"), []byte("2")))
		})
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("the store is not ready with the new node: %v", err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
