package zookeeper

import (
	"fmt"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func mockKeeper(t *testing.T, mode, conf, mntr string) string {
	return answering(t, map[string]string{
		"srvr": "ClickHouse Keeper version: v25.3.1.1-lts-0\nMode: " + mode + "\n",
		"envi": "Environment:\nclickhouse.keeper.version=v25.3.1.1-lts-0\n",
		"conf": conf,
		"mntr": mntr,
	})
}

func TestKeeperReportsItsDurability(t *testing.T) {
	for conf, want := range map[string]driver.Durability{"force_sync=true": driver.DurableFsync, "force_sync=false": driver.DurableMemory, "": driver.NotKnown} {
		g, err := Driver().Guarantees(t.Context(), external(t, mockKeeper(t, "standalone", conf, "")))
		if err != nil || g.Durability != want {
			t.Errorf("%q: got %v, %v; want %s", conf, g, err, want)
		}
	}
}

func TestEveryVoterOfKeeperMustSync(t *testing.T) {
	all, err := parseMembers("server.1=a:9234;participant;1\nserver.2=b:9234;participant;1\nserver.3=c:9234;learner;1")
	if err != nil {
		t.Fatal(err)
	}
	server := func(id int, syncs bool) member {
		return member{endpoint: mockKeeper(t, "follower", fmt.Sprintf("server_id=%d\nforce_sync=%t\n", id, syncs), "")}
	}
	for name, c := range map[string]struct {
		second member
		all    []driver.Member
		want   driver.Durability
	}{
		"both sync":        {server(2, true), all, driver.DurableFsync},
		"one does not":     {server(2, false), all, driver.DurableMemory},
		"one server twice": {server(1, true), all, ""},
		"unknown members":  {server(2, true), nil, ""},
	} {
		got, err := new(store).keeperDurability(t.Context(), []member{server(1, true), c.second}, c.all)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestKeeperHasNoLimitsOfZooKeeper(t *testing.T) {
	for _, mntr := range []string{"zk_znode_count\t5\nzk_approximate_data_size\t900\n", ""} {
		s := &store{setup: external(t, mockKeeper(t, "standalone", "force_sync=true", mntr))}
		space, err := s.Space(t.Context())
		if err != nil || !space.Unlimited || (space.Used > 0) != (mntr != "") {
			t.Errorf("%q: got %+v, %v", mntr, space, err)
		}
		limit, err := s.ConnectionLimit(t.Context())
		if err != nil || limit.Max != 0 {
			t.Errorf("got %+v, %v", limit, err)
		}
	}
}
