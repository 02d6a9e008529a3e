package zookeeper

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestParseMembers(t *testing.T) {
	one, two, observer := driver.Member{Name: "server.1"}, driver.Member{Name: "server.2"}, driver.Member{Name: "server.9", NonVoting: true}
	for name, c := range map[string]struct {
		config string
		want   []driver.Member // nil: unknown
	}{
		"static":            {"server.1=a:2888:3888:participant\nserver.2=b:2888:3888:participant\nversion=0", []driver.Member{one, two}},
		"client addresses":  {"server.1=a:2888:3888:participant;0.0.0.0:2181\nserver.9=b:2888:3888:observer;0.0.0.0:2181\nversion=100000000", []driver.Member{one, observer}},
		"several addresses": {"server.1=[::1]:2888:3888|a:2888:3888:participant\nserver.9=b:2888:3888|c:2888:3888:observer", []driver.Member{one, observer}},
		"host is observer":  {"server.1=observer:2888:3888", []driver.Member{one}},
		"hierarchical":      {"server.1=a:2888:3888:participant\ngroup.1=1\nweight.1=1\nversion=0", []driver.Member{one}},
		"empty":             {"", nil},
		"only observers":    {"server.9=b:2888:3888:observer", nil},
		"truncated":         {"server.1=a:2888:3888\nserver.2", nil},
	} {
		if got, err := parseMembers(c.config); !slices.Equal(got, c.want) || (err != nil) != (c.want == nil) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

func FuzzParseMembers(f *testing.F) {
	f.Add("server.1=a:2888:3888:participant;2181\nserver.2=b:2888:3888:observer\nversion=0")
	f.Fuzz(func(t *testing.T, config string) {
		if members, err := parseMembers(config); err == nil && (len(members) == 0 || len(members) > strings.Count(config, "server.")) {
			t.Errorf("%v", members)
		}
	})
}

func TestMembersBehindOneEndpoint(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, Driver(), driver.Setup{Nodes: 3, Options: quick()})
	setup := asExternal(t, deployed, quick())
	checkGuarantees(t, setup, driver.DurableFsync, driver.Sequential, "")
	for _, endpoint := range deployed.Endpoints() {
		setup.Endpoints, setup.Nodes = []string{endpoint}, 1
		members, err := open(t, setup).Members(t.Context())
		if want := []driver.Member{{Name: "server.1"}, {Name: "server.2"}, {Name: "server.3"}}; err != nil || !slices.Equal(members, want) {
			t.Errorf("%s: %v, %v", endpoint, members, err)
		}
		checkGuarantees(t, setup, driver.NotKnown, driver.Sequential, "")
	}
}

func TestIDsOfOneEnsembleOverlap(t *testing.T) {
	const first = "server.1=0.0.0.0:2888:3888:participant;0.0.0.0:2181\nserver.2=b:2888:3888:participant;0.0.0.0:2181\nversion=0"
	const base = 0x1000_1234_5678_0000
	for name, c := range map[string]struct {
		some, others []string
		same         bool
	}{
		"a common member":      {quorumAddresses(first), quorumAddresses("server.2=b:2888:3888:participant"), true},
		"only wildcards":       {quorumAddresses(first), quorumAddresses("server.1=0.0.0.0:2888:3888:participant\nversion=0"), false},
		"consecutive sessions": {sessionBases(base + 1), sessionBases(base + 2), true},
		"a carry":              {sessionBases(base - 1), sessionBases(base), true},
		"another start time":   {sessionBases(base), sessionBases(base + 1<<16), false},
	} {
		if same := slices.ContainsFunc(c.some, func(id string) bool { return slices.Contains(c.others, id) }); same != c.same {
			t.Errorf("%s: %q and %q", name, c.some, c.others)
		}
	}
}
