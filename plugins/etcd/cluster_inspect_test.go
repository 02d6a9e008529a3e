package etcd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

const runDirectory = "/benchctl/7-0123abcd/"

// onBothServers runs a test with an existing single-node cluster of each etcd version.
func onBothServers(t *testing.T, flags []string, test func(t *testing.T, setup driver.Setup, admin *clientv3.Client)) {
	testenv.WithoutRace(t)
	t.Parallel()
	for _, server := range []string{"bundled", "installed"} {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			options := map[string]string{"sync": "false", "heartbeat": "10ms", "election": "100ms"}
			if server == "installed" {
				options["binary"] = testenv.NeedProgram(t, testenv.Etcd, "etcd")
			}
			deployed := drivertest.Deploy(t, withFlags(flags...), driver.Setup{Timeout: time.Minute, Options: options})
			admin := must(clientv3.New(clientv3.Config{Endpoints: deployed.Endpoints(), Logger: zap.NewNop()}))(t)
			defer admin.Close()
			test(t, asExternal(t, deployed, map[string]string{"session-timeout": "10m"}), admin)
		})
	}
}

func openStore(t *testing.T, setup driver.Setup) *store {
	t.Helper()
	opened := must(Driver().Open(t.Context(), setup))(t).(*store)
	t.Cleanup(func() { opened.Close() })
	return opened
}

func openSession(t *testing.T, s *store) *session {
	t.Helper()
	opened := must(s.Session(t.Context(), 0))(t).(*session)
	t.Cleanup(func() { opened.Close() })
	return opened
}

func TestHoldsOtherData(t *testing.T) {
	onBothServers(t, []string{"--bcrypt-cost=4", "--quota-backend-bytes=-1"}, func(t *testing.T, setup driver.Setup, admin *clientv3.Client) {
		ctx, s := t.Context(), openStore(t, setup)
		expect := func(want bool, with string) {
			t.Helper()
			if got, err := s.HoldsOtherData(ctx); got != want || err != nil {
				t.Errorf("with %s: %v, %v", with, got, err)
			}
		}
		if members := must(s.Members(ctx))(t); len(members) != 1 || members[0] != (driver.Member{Name: "node-1"}) {
			t.Errorf("members %v", members)
		}
		if space := must(s.Space(ctx))(t); !space.Unlimited || space.Used == 0 {
			t.Errorf("space without a quota: %+v", space)
		}
		expect(false, "no keys")
		own := openSession(t, s)
		must(own.CreateLeased(ctx, []byte(runDirectory+"event"), nil, time.Hour))(t)
		must(admin.Delete(ctx, runDirectory+"event"))(t)
		must(own.CreateEphemeralSequential(ctx, []byte(runDirectory+"queue/"), nil))(t)
		must(own.CompactHistory(ctx, []byte(runDirectory)))(t)
		must(admin.Put(ctx, "/benchctl/8-0123abcd", ""))(t)
		expect(false, "the keys and leases of runs")
		for _, key := range []string{"\x00", "/a", "/benchctl/7-0123abcd.x", "/benchctl/8-0123abcd-x", "/benchctl/config", "compact_rev_key", "\xff\xff"} {
			must(admin.Put(ctx, key, ""))(t)
			expect(true, fmt.Sprintf("the key %q", key))
			must(admin.Delete(ctx, key))(t)
		}
		lease := must(admin.Grant(ctx, 600))(t)
		expect(true, "another client's lease")
		must(admin.Revoke(ctx, lease.ID))(t)
		if err := own.Close(); err != nil {
			t.Fatal(err)
		}
		if got, err := openStore(t, limitedUser(t, setup, admin)).HoldsOtherData(ctx); err == nil {
			t.Errorf("a user who cannot read everything: %v", got)
		}
	})
}

// limitedUser enables authentication, and returns the setup of a user who is limited to the
// default prefix.
func limitedUser(t *testing.T, setup driver.Setup, admin *clientv3.Client) driver.Setup {
	t.Helper()
	ctx := t.Context()
	must(admin.RoleAdd(ctx, "bench"))(t)
	must(admin.RoleGrantPermission(ctx, "bench", "/benchctl/", "/benchctl0", clientv3.PermissionType(clientv3.PermReadWrite)))(t)
	must(admin.UserAdd(ctx, "bench", "secret"))(t)
	must(admin.UserGrantRole(ctx, "bench", "bench"))(t)
	etcdtest.RequirePassword(t, setup.Endpoints, nil, "right")
	file := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(file, []byte("bench:secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	setup.Options = must(driver.FillOptions(name, Driver().Info().Options, map[string]string{"credentials": file, "session-timeout": "10m"}))(t)
	return setup
}

func TestOnlyTheLeasesOfTheRunAreRevoked(t *testing.T) {
	onBothServers(t, []string{"--bcrypt-cost=4"}, func(t *testing.T, setup driver.Setup, admin *clientv3.Client) {
		ctx := t.Context()
		foreign := must(admin.Grant(ctx, 600))(t).ID
		must(admin.Put(ctx, "/other", "", clientv3.WithLease(foreign)))(t)
		must(admin.Put(ctx, runDirectory+"intruder", "", clientv3.WithLease(foreign)))(t)
		setup = limitedUser(t, setup, admin)
		root := must(clientv3.New(clientv3.Config{Endpoints: setup.Endpoints, Username: "root", Password: "right", Logger: zap.NewNop()}))(t)
		defer root.Close()
		must(openSession(t, openStore(t, setup)).CreateLeased(ctx, []byte("/benchctl/8-0123abcd/event"), nil, time.Hour))(t)

		running := openStore(t, setup)
		s := openSession(t, running)
		must(s.CreateLeased(ctx, []byte(runDirectory+"a/kept"), nil, time.Hour))(t)
		must(s.CreateLeased(ctx, []byte(runDirectory+"b/deleted"), nil, 2*time.Hour))(t)
		if err := errors.Join(s.Delete(ctx, []byte(runDirectory+"b/deleted")), s.CreateEphemeral(ctx, []byte(runDirectory+"c"), nil), s.Abandon(), running.Close()); err != nil {
			t.Fatal(err)
		}
		if err := openStore(t, setup).Clean(ctx, []byte(runDirectory)); err != nil {
			t.Fatal(err)
		}
		// The other run keeps its key and the record of its lease.
		keys := must(root.Get(ctx, "\x00", clientv3.WithFromKey()))(t).Kvs
		if leases := must(root.Leases(ctx))(t).Leases; len(leases) != 2 || len(keys) != 3 {
			t.Errorf("leases %v, keys %v", leases, keys)
		}
	})
}

func TestFullClusterIsRejectedButCleaned(t *testing.T) {
	testenv.Slow(t)
	onBothServers(t, []string{"--quota-backend-bytes=500000"}, func(t *testing.T, setup driver.Setup, admin *clientv3.Client) {
		ctx, s := t.Context(), openSession(t, openStore(t, setup))
		must(s.CreateLeased(ctx, []byte(runDirectory+"event"), nil, time.Hour))(t)
		if err := s.Create(ctx, []byte(runDirectory+"large"), make([]byte, 600_000)); !errors.Is(err, driver.ErrNoSpace) {
			t.Fatalf("a write above the quota: %v", err)
		}
		full := openStore(t, setup)
		if err := full.CheckAccess(ctx); !driver.IsRefused(err) {
			t.Errorf("check access: %v", err)
		}
		if err := full.Clean(ctx, []byte(runDirectory)); err != nil {
			t.Fatal(err)
		}
		if keys, leases := must(admin.Get(ctx, "\x00", clientv3.WithFromKey()))(t).Kvs, must(admin.Leases(ctx))(t).Leases; len(keys)+len(leases) > 0 {
			t.Errorf("keys %v, leases %v", keys, leases)
		}
	})
}

func TestWriteCostIsAnUpperBound(t *testing.T) {
	testenv.Slow(t)
	onBothServers(t, []string{"--backend-batch-limit=1"}, func(t *testing.T, setup driver.Setup, admin *clientv3.Client) {
		ctx, opened := t.Context(), openStore(t, setup)
		s, cost := openSession(t, opened), opened.WriteCost()
		used := func() int64 { return must(opened.Space(ctx))(t).Used }
		for _, c := range []struct{ size, writes int }{{16, 1000}, {830, 400}, {1000, 400}, {1950, 400}, {4100, 200}, {100_000, 30}, {1_400_000, 8}} {
			must(admin.Defragment(ctx, setup.Endpoints[0]))(t) // so that no free page is reused
			before := used()
			for i := range c.writes {
				if err := s.Create(ctx, fmt.Appendf(nil, "%s%07d/%04d", runDirectory, c.size, i), make([]byte, c.size)); err != nil {
					t.Fatal(err)
				}
			}
			if err := opened.Clean(ctx, []byte(runDirectory)); err != nil {
				t.Fatal(err)
			}
			size := float64(len(runDirectory) + 12 + c.size)
			allowed := float64(c.writes)*(cost.Copies*size+float64(cost.Overhead)) + float64(cost.Recent)*cost.RecentCopies*size
			grown := float64(used() - before)
			t.Logf("%d values of %d bytes: %.0f bytes each, %.0f allowed", c.writes, c.size, grown/float64(c.writes), allowed/float64(c.writes))
			if grown > allowed {
				t.Error("the database grew by more than the declared cost")
			}
		}
	})
}
