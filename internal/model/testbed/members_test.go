package testbed

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestNonVotersAreTheMembersBeyondTheNodeCount(t *testing.T) {
	of := func(n int) string { return MembersNote(make([]driver.Member, n)) }
	for name, c := range map[string]struct{ store, note, want string }{
		"release 0.10.0":  {"zookeeper", "the cluster reports 5 members: server.1, server.2, server.3, server.4, server.5", "2 observers"},
		"a renamed store": {"etcd/old", of(4), "1 learner"},
		"another plugin":  {"mystore", of(5), "2 non-voters"},
		"all vote":        {"zookeeper", of(3), ""},
		"unknown members": {"zookeeper", "the cluster reports 7 alarms", ""},
	} {
		got := NonVoters(&record.Run{Store: c.store, Nodes: 3}, &driver.Guarantees{Notes: []string{"Java 17", c.note}})
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
