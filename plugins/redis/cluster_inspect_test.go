package redis

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

// fields parses INFO fields that are separated by spaces.
func fields(text string) map[string]string {
	parsed := map[string]string{}
	for line := range strings.FieldsSeq(text) {
		field, value, _ := strings.Cut(line, ":")
		parsed[field] = value
	}
	return parsed
}

func TestSpaceFromInfo(t *testing.T) {
	for _, c := range []struct {
		name, info         string
		replica            int64
		used, limit        int64
		unlimited, invalid bool
	}{
		{name: "limit", info: "used_memory:900 mem_not_counted_for_evict:100 maxmemory:5000", used: 800, limit: 5000},
		{name: "no limit", info: "used_memory:900 maxmemory:0", used: 900, unlimited: true},
		{name: "hidden limit", info: "used_memory:900 maxmemory_policy:volatile-lru", used: 900},
		{name: "limit with a unit", info: "used_memory:900 maxmemory:5gb", used: 900},
		{name: "negative limit", info: "used_memory:900 maxmemory:-1", used: 900},
		{name: "invalid buffers", info: "used_memory:900 mem_not_counted_for_evict:901 maxmemory:5000", used: 900, limit: 5000},
		{name: "smaller replica", info: "used_memory:900 maxmemory:5000", replica: 2000, used: 900, limit: 2000},
		{name: "larger replica", info: "used_memory:900 maxmemory:5000", replica: 9000, used: 900, limit: 5000},
		{name: "only the replica is limited", info: "used_memory:900 maxmemory:0", replica: 2000, used: 900, limit: 2000},
		{name: "hidden usage", info: "maxmemory:5000", invalid: true},
		{name: "usage with a unit", info: "used_memory:1.5M maxmemory:5000", invalid: true},
		{name: "empty section", invalid: true},
	} {
		got, err := (&node{info: fields(c.info)}).space(memoryLimit{bytes: c.replica})
		unknown := !c.invalid && c.limit == 0 && !c.unlimited
		if (err != nil) != c.invalid || got.Used != c.used || got.Limit != c.limit || got.Unlimited != c.unlimited || (got.Unknown != "") != unknown {
			t.Errorf("%s: %+v, error %v", c.name, got, err)
		}
	}
}

func TestMembersFromInfo(t *testing.T) {
	primary := driver.Member{Name: "a:1"}
	for info, want := range map[string][]driver.Member{
		"role:master connected_slaves:0 slave_expires_tracked_keys:0":                              {primary},
		"role:master connected_slaves:1 slave0:ip=::1,port=2,state=online,offset=1,lag=0":          {primary, {Name: "[::1]:2"}},
		"role:master connected_slaves:1 slave0:ip=b,port=2,state=wait_bgsave,lag=0,type=replica":   {primary, {Name: "b:2", NonVoting: true}},
		"role:master connected_slaves:2 slave0:ip=b,port=2,state=online,offset=1,lag=0,type=other": nil,
		"role:master":                   nil,
		"role:slave connected_slaves:0": nil,
	} {
		if got, err := (&node{endpoint: "a:1", info: fields(info)}).members(); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: %v, error %v", info, got, err)
		}
	}
}

func TestLostReplicasFromInfo(t *testing.T) {
	for state, want := range map[string][]string{
		"state=online,lag=1":      nil,
		"state=online,lag=10":     nil,
		"state=online,lag=11":     {"b:2"},
		"state=wait_bgsave,lag=0": {"b:2"},
	} {
		got, err := (&node{info: fields("role:master connected_slaves:1 slave0:ip=b,port=2," + state)}).lostReplicas()
		if !slices.Equal(got, want) || err != nil {
			t.Errorf("%s: %v, error %v", state, got, err)
		}
	}
}

func TestAReplicaWithoutALagIsOfUnknownHealth(t *testing.T) {
	primary := &node{info: fields("role:master connected_slaves:1 slave0:ip=b,port=2,state=online")}
	if lost, err := primary.lostReplicas(); len(lost) > 0 || err == nil {
		t.Errorf("%v, error %v", lost, err)
	}
}

func TestKeysThatScanDoesNotShow(t *testing.T) {
	for _, keyspace := range []string{"db0:keys=3,expires=0", "db0:keys=2 db1:hidden"} {
		if other, err := otherKeys(fields(keyspace), 2); other || err == nil {
			t.Errorf("%s: %t, error %v", keyspace, other, err)
		}
	}
}

func TestSendsEvents(t *testing.T) {
	for setting, want := range map[string]bool{events: true, "AKEn": true, "AKE": false, "AEn": false, "": false} {
		if sendsEvents(setting) != want {
			t.Errorf("%q: want %t", setting, want)
		}
	}
}

func TestInspection(t *testing.T) {
	t.Parallel()
	endpoints := deploy(t, 2, "notify-keyspace-events "+events).Endpoints()
	server := admin(t, endpoints[0])
	call(t, admin(t, endpoints[1]), "CONFIG SET maxmemory 50000000")
	changes := func() string {
		persistence, err := info(t.Context(), server, "persistence")
		return fmt.Sprint(persistence["rdb_changes_since_last_save"], err)
	}
	before, setup := changes(), external(t, "", endpoints...)
	if _, err := Driver().Guarantees(t.Context(), setup); err != nil {
		t.Fatal(err)
	}
	store, _ := open(t, setup)
	if err := store.CheckAccess(t.Context()); err != nil || changes() != before {
		t.Errorf("%s changes before the inspection and %s after it, error %v", before, changes(), err)
	}
	if space, err := store.Space(t.Context()); err != nil || space.Limit != 50_000_000 {
		t.Errorf("space %+v, error %v; want the replica's limit", space, err)
	}
	alone, _ := open(t, external(t, "", endpoints[0]))
	if members, err := alone.Members(t.Context()); err != nil || !slices.Equal(members, []driver.Member{{Name: endpoints[0]}, {Name: endpoints[1]}}) {
		t.Errorf("members %v, error %v", members, err)
	}

	const ours = testRoot + "/7-0123abcd/a"
	call(t, server, "MSET "+ours+" v "+store.owners+ours+" v "+store.counters+ours+" v")
	for _, c := range []struct {
		command string
		other   bool
	}{
		{"PING", false}, {"SET note v", true}, {"RENAME note " + testRoot + "/note", true},
		{"MOVE " + testRoot + "/note 3", true}, {"COPY " + ours + " " + ours + "2", true},
	} {
		call(t, server, c.command)
		if other, err := store.HoldsOtherData(t.Context()); other != c.other || err != nil {
			t.Errorf("after %s: other data %t, error %v", c.command, other, err)
		}
	}

	call(t, server, "ACL SETUSER u on >pw ~* &* +@all -info")
	blind, _ := open(t, external(t, "u", endpoints[0]))
	_, spaceErr := blind.Space(t.Context())
	_, membersErr := blind.Members(t.Context())
	_, dataErr := blind.HoldsOtherData(t.Context())
	if spaceErr == nil || membersErr == nil || dataErr == nil {
		t.Errorf("without INFO, want three errors: %v; %v; %v", spaceErr, membersErr, dataErr)
	}
	call(t, server, "ACL SETUSER u -set")
	if err := blind.CheckAccess(t.Context()); !driver.IsRefused(err) {
		t.Errorf("access without SET: %v", err)
	}
}

func TestWriteCostAndFullServer(t *testing.T) {
	t.Parallel()
	endpoint := deploy(t, 1, "appendonly no").Endpoints()[0]
	store, s := open(t, external(t, "", endpoint))
	used := func() int64 {
		space, err := store.Space(t.Context())
		if err != nil || !space.Unlimited {
			t.Fatalf("space %+v, error %v", space, err)
		}
		return space.Used
	}
	for size, writes := range map[int]int{0: 2000, 1024: 500, 64 << 10: 50} { // the versions take these just past a size class
		before, cost, estimate := used(), store.WriteCost(), 0.0
		for i := range writes {
			key := fmt.Appendf(nil, "%s/7-0123abcd/%d/%d", testRoot, size, i)
			if err := s.CreateEphemeral(t.Context(), key, make([]byte, size)); err != nil {
				t.Fatal(err)
			}
			estimate += cost.Copies*float64(len(key)+size) + float64(cost.Overhead)
		}
		grown := used() - before
		if t.Logf("%d-byte values: %d bytes each", size, grown/int64(writes)); float64(grown) > estimate {
			t.Errorf("%d-byte values take %d bytes, more than the estimate of %.0f", size, grown, estimate)
		}
	}
	call(t, admin(t, endpoint), "CONFIG SET maxmemory 1000000")
	key := []byte(testRoot + "/7-0123abcd/full")
	for _, err := range []error{s.Create(t.Context(), key, nil), s.CreateEphemeral(t.Context(), key, nil)} {
		if !errors.Is(err, driver.ErrNoSpace) || driver.Classify(err) != driver.Other {
			t.Errorf("a write to a full server: %v", err)
		}
	}
}

func TestDisabledLoginDoesNotRepeatPassword(t *testing.T) {
	t.Parallel()
	endpoint := start(t, 1, "rename-command HELLO \"\"\nrename-command AUTH \"\"").Endpoints()[0]
	if _, err := Driver().Open(t.Context(), external(t, "u", endpoint)); !driver.IsRefused(err) || strings.Contains(err.Error(), "pw") {
		t.Errorf("got %v", err)
	}
}
