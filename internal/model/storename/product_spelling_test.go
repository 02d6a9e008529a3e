package storename_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/storename"
)

func TestLabel(t *testing.T) {
	for name, want := range map[string]string{
		"zookeeper":          "ZooKeeper",
		"zookeeper/tuned":    "ZooKeeper/tuned",
		"zookeeper, 5 nodes": "ZooKeeper, 5 nodes",
		"etcd/zookeeper":     "etcd/zookeeper",
		"redis-cluster":      "redis-cluster",
		"":                   "",
	} {
		got := storename.Label(name)
		if got != want {
			t.Errorf("Label(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestVersion(t *testing.T) {
	for _, c := range []struct{ store, reported, want string }{
		{"zookeeper/tuned", "ZooKeeper 3.8.0", "3.8.0"},
		{"nats", "nats-server 2.15.3", "2.15.3"},
		{"redis", "Valkey 8.0.1", "Valkey 8.0.1"},
		{"etcd", "3.7.4", "3.7.4"},
		{"etcd", "", ""},
	} {
		got := storename.Version(c.store, c.reported)
		if got != c.want {
			t.Errorf("Version(%q, %q) = %q, want %q", c.store, c.reported, got, c.want)
		}
	}
}

func TestArchivedTextIsSpelledWithoutRuns(t *testing.T) {
	const literals = "run `benchctl stores redis` or --store nats on nats://a with zookeeper.heap, redis=1, store:redis and \"a redis b\""
	for text, want := range map[string]string{
		"consul, etcd and redis/b differ (zookeeper: fsync), unlike nats.": "Consul, etcd and Redis/b differ (ZooKeeper: fsync), unlike NATS.",
		literals: literals,
	} {
		got := storename.Names{}.InArchivedText(text)
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
