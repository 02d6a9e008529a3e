package storename_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/values/storename"
)

func TestNames(t *testing.T) {
	type side struct{ store, reported, name, versioned string }
	for name, c := range map[string]struct {
		existing bool
		sides    []side
	}{
		"two versions beside another store": {false, []side{
			{"etcd", "etcd 3.7.4", "etcd 3.7.4", "etcd 3.7.4"},
			{"etcd/old", "etcd 3.4.23", "etcd 3.4.23", "etcd 3.4.23"},
			{"nats", "nats-server 2.15.3", "NATS", "NATS 2.15.3"},
		}},
		"one version twice": {false, []side{
			{"etcd", "etcd 3.7.4", "etcd", "etcd 3.7.4"},
			{"etcd/patched", "etcd 3.7.4", "etcd/patched", "etcd/patched 3.7.4"},
		}},
		"an unknown version": {false, []side{
			{"etcd", "etcd 3.7.4", "etcd", "etcd 3.7.4"},
			{"etcd/old", "", "etcd/old", "etcd/old"},
		}},
		"existing clusters": {true, []side{
			{"redis/a", "Valkey 8.0.1", "Valkey/a", "Valkey/a 8.0.1"},
			{"redis/b", "Valkey 8.1.0", "Valkey/b", "Valkey/b 8.1.0"},
		}},
		"another product": {true, []side{
			{"zookeeper", "Apache ZooKeeper 3.8.0", "ZooKeeper", "ZooKeeper 3.8.0"},
			{"zookeeper/k", "ClickHouse Keeper 25.3.1.1", "ClickHouse Keeper", "ClickHouse Keeper 25.3.1.1"},
			{"mine", "PostgreSQL 16.1", "mine", "mine (PostgreSQL 16.1)"},
		}},
		"one store with two products": {false, []side{
			{"redis", "Redis 7.0.1", "Redis 7.0.1", "Redis 7.0.1"},
			{"redis", "Valkey 8.0.1", "Valkey 8.0.1", "Valkey 8.0.1"},
		}},
	} {
		var names storename.Names
		for _, s := range c.sides {
			names.Add(s.store, s.reported, c.existing)
		}
		rename := names.Renamer()
		for _, want := range c.sides {
			got := side{want.store, want.reported, names.Side(want.store, want.reported), names.Versioned(want.store, want.reported)}
			if got != want || rename(got.name) != got.name || rename(got.versioned) != got.versioned {
				t.Errorf("%s: got %q, renamed to %q and %q, want %q", name, got, rename(got.name), rename(got.versioned), want)
			}
		}
	}
}

func TestRenamer(t *testing.T) {
	var names storename.Names
	names.Add("etcd", "etcd 3.7.4", false)
	names.Add("etcd/old", "etcd 3.4.23", false)
	names.Add("redis", "Valkey 8.0.1", false)
	rename := names.Renamer()
	const literals = "`benchctl run etcd` --store etcd/old store:redis etcd/old.binary=/bin/etcd etcd's fio test, etcd 3.5.0"
	for text, want := range map[string]string{
		"etcd 1.24× (etcd/old), unlike Redis's and redis.": "etcd 3.7.4 1.24× (etcd 3.4.23), unlike Valkey's and Valkey.",
		literals: literals,
	} {
		got := rename(text)
		if got != want || rename(got) != want {
			t.Errorf("got %q and then %q, want %q", got, rename(got), want)
		}
	}
}
