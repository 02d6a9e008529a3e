package redis

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// documentedUser returns the ACL SETUSER command from docs/stores/redis.md.
func documentedUser(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(testenv.Path("docs/stores/redis.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, rules, _ := strings.Cut(string(page), "ACL SETUSER bench")
	rules, _, _ = strings.Cut(rules, "\n\n")
	return "ACL SETUSER bench" + strings.Replace(rules, "PASSWORD", "pw", 1)
}

// state returns a server's settings, users, keys and values.
func state(t *testing.T, client rueidis.Client) map[string]string {
	t.Helper()
	state, err := call(t, client, "CONFIG GET *").AsStrMap()
	if err != nil {
		t.Fatal(err)
	}
	state["users"] = call(t, client, "ACL LIST").String()
	keys, err := call(t, client, "KEYS *").AsStrSlice()
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range keys {
		state["key "+key] = call(t, client, "GET "+key).String() + call(t, client, "PTTL "+key).String()
	}
	return state
}

func TestLeastPrivilegedUserLeavesNoTrace(t *testing.T) {
	t.Parallel()
	endpoints := deploy(t, 2, "notify-keyspace-events "+events).Endpoints()
	servers := []rueidis.Client{admin(t, endpoints[0]), admin(t, endpoints[1])}
	for _, key := range []string{"foreign", "/team/benchmark/1/a", "/benchctl/1/a", testRoot + "/10/a"} {
		call(t, servers[0], "SET "+key+" precious")
	}
	call(t, servers[0], "WAIT 1 0")
	var before []map[string]string
	for _, server := range servers {
		call(t, server, documentedUser(t))
		call(t, server, "ACL SETUSER careful on >pw &* ~* +@all -@dangerous")
		before = append(before, state(t, server))
	}
	for user, workloads := range map[string][]string{
		"bench":   {"create-set-delete", "ephemeral", "sequence", "lock", "watch-fanout"},
		"careful": {"read-write"},
	} {
		setup := external(t, user, endpoints[1], endpoints[0])
		if g, err := Driver().Guarantees(t.Context(), setup); err != nil || len(g.Lacks) > 0 || g.Durability != driver.NotKnown {
			t.Errorf("%s: guarantees %+v, error %v", user, g, err)
		}
		for _, workload := range workloads {
			o := run(t, setup, workload)
			// Coalesced changes and machine stalls depend only on timing.
			warnings := slices.DeleteFunc(o.Warnings, func(w string) bool {
				return strings.Contains(w, "watchers missed") || strings.Contains(w, "load generator") || strings.Contains(w, "to be encoded")
			})
			if len(warnings) > 0 || o.version == "" {
				t.Errorf("%s as %s: version %q, warnings %q", workload, user, o.version, warnings)
			}
		}
	}
	call(t, servers[0], "SET foreign precious") // so that WAIT covers all earlier writes
	call(t, servers[0], "WAIT 1 0")
	for i, server := range servers {
		if after := state(t, server); !maps.Equal(before[i], after) {
			maps.DeleteFunc(after, func(field, value string) bool { return before[i][field] == value })
			t.Errorf("%s has changed; new or different: %q", endpoints[i], after)
		}
	}
}

func TestServerWithoutConfigCommand(t *testing.T) {
	t.Parallel()
	setup := external(t, "", deploy(t, 1, "rename-command CONFIG \"\"\nnotify-keyspace-events "+events).Endpoints()...)
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || len(g.Lacks) > 0 || g.Durability != driver.NotKnown {
		t.Errorf("guarantees %+v, error %v", g, err)
	}
	run(t, setup, "lock")
	run(t, setup, "watch-fanout")
}

func TestMissingPermissionsAndNotifications(t *testing.T) {
	t.Parallel()
	endpoint := deploy(t, 1, "").Endpoints()[0]
	server := admin(t, endpoint)
	for _, c := range []struct {
		rules, notify string
		lacks         driver.Capability
		want          string
	}{
		{"~* &* +@all", "K$gxe", driver.CapabilityAwait, "add " + events + " to its notify-keyspace-events"},
		{"~* &* +@all", "Kgxen", driver.CapabilityWatch, "add " + events + " to its notify-keyspace-events"},
		{"~* +@all", events, driver.CapabilityAwait, "no watches and waits: NOPERM"},
		{"~* &__keyspace@0__:* +@all", events, driver.CapabilityWatch, "no watches: NOPERM"},
		{"~* &* +@all -eval", events, driver.CapabilityCreateEphemeral, "no scripts: NOPERM"},
		{"~* &* +@all -config", "K$gxe", driver.CapabilityAwait, "add " + events + " to its notify-keyspace-events"},
		{"~/benchctl/* &* +@all", events, "", "cannot use keys below /team/bench/: NOPERM"},
	} {
		call(t, server, "ACL SETUSER u reset on >pw "+c.rules)
		call(t, server, "CONFIG SET notify-keyspace-events "+c.notify)
		g, err := Driver().Guarantees(t.Context(), external(t, "u", endpoint))
		if got := fmt.Sprint(g, err); !strings.Contains(got, c.want) || c.lacks != "" && !slices.Contains(g.Lacks, c.lacks) {
			t.Errorf("%s with %s: lacks %v, %s\nwant %s, %s", c.rules, c.notify, g.Lacks, got, c.lacks, c.want)
		}
	}
}

func TestWritesStopBeforeEviction(t *testing.T) {
	t.Parallel()
	const limit = 16 << 20
	endpoint := deploy(t, 1, fmt.Sprintf("appendonly no\nmaxmemory %d\nmaxmemory-policy allkeys-random", limit)).Endpoints()[0]
	server, setup := admin(t, endpoint), external(t, "", endpoint)
	store, s := open(t, setup)
	value := make([]byte, 64<<10) // with the version prefix, this just exceeds a size class of the allocator
	var err error
	for i := 0; err == nil && i < 2*limit/len(value); i++ {
		err = s.Create(t.Context(), fmt.Appendf(nil, "%s/1/%d", testRoot, i), value)
	}
	if !errors.Is(err, driver.ErrNoSpace) {
		t.Errorf("writing twice the limit: %v", err)
	}
	if space, err := store.Space(t.Context()); err != nil || space.Limit != limit || space.Used < limit/2 || space.Used >= limit {
		t.Errorf("space %+v, error %v", space, err)
	}
	if stats, err := info(t.Context(), server, "stats"); err != nil || stats["evicted_keys"] != "0" {
		t.Errorf("%s keys were evicted, error %v", stats["evicted_keys"], err)
	}
	call(t, server, fmt.Sprintf("CONFIG SET maxmemory-policy noeviction maxmemory %d", limit/2))
	if _, err := Driver().Guarantees(t.Context(), setup); !driver.IsRefused(err) {
		t.Errorf("a full server: %v", err)
	}
	if err := store.Clean(t.Context(), []byte(testRoot+"/1/")); err != nil {
		t.Errorf("clean a full server: %v", err)
	}
}
