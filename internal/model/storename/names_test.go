package storename_test

import (
	"math/rand/v2"
	"testing"

	"github.com/benchctl/benchctl/internal/model/storename"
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
			{"mine", "PostgreSQL 16.1", "PostgreSQL", "PostgreSQL 16.1"},
		}},
		"plugins": {true, []side{
			{"postgres", "PostgreSQL 15.14 (Debian 15.14-0+deb12u1)", "PostgreSQL", "PostgreSQL 15.14"},
			{"tikv/staging", "TiKV 8.1.0", "TiKV/staging", "TiKV/staging 8.1.0"},
			{"cassandra", "Apache Cassandra 4.1.3", "Cassandra", "Cassandra 4.1.3"},
			{"unnamed", "1.2.3", "unnamed", "unnamed 1.2.3"},
		}},
		"two builds behind a plugin": {false, []side{
			{"postgres", "PostgreSQL 16.1", "PostgreSQL 16.1", "PostgreSQL 16.1"},
			{"postgres/old", "PostgreSQL 15.4", "PostgreSQL 15.4", "PostgreSQL 15.4"},
		}},
		"two drivers of one product": {false, []side{
			{"pg", "PostgreSQL 16.1", "pg", "pg (PostgreSQL 16.1)"},
			{"postgre", "PostgreSQL 15.4", "postgre", "postgre (PostgreSQL 15.4)"},
			{"zookeeper", "ZooKeeper 3.8.0", "ZooKeeper", "ZooKeeper 3.8.0"},
			{"curator", "ZooKeeper 3.8.0", "curator", "curator (ZooKeeper 3.8.0)"},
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
		rename := names.InArchivedText
		for _, want := range c.sides {
			got := side{want.store, want.reported, names.Side(want.store, want.reported), names.Versioned(want.store, want.reported)}
			if got != want || rename(got.name) != got.name || rename(got.versioned) != got.versioned {
				t.Errorf("%s: got %q, renamed to %q and %q, want %q", name, got, rename(got.name), rename(got.versioned), want)
			}
		}
	}
}

func TestNoTwoStoresShareAName(t *testing.T) {
	stores := []string{"redis", "redis/b", "Redis", "valkey", "postgres", "postgres/b", "pg", "PostgreSQL", "tikv", "TiKV"}
	versions := []string{"", "7.0", "Redis 7.0", "Valkey 8.0", "Valkey 8.1", "PostgreSQL 15.4", "PostgreSQL 16.1", "TiKV 8.0"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		var names storename.Names
		reported := map[string][]string{}
		for range 5 {
			store := stores[random.IntN(len(stores))]
			version := versions[random.IntN(len(versions))]
			reported[store] = append(reported[store], version)
			names.Add(store, version, random.IntN(4) == 0)
		}
		owners := map[string]string{}
		for store := range reported {
			name := names.Name(store)
			if owners[name] != "" {
				t.Fatalf("%s and %s are both called %s, with the versions %q", owners[name], store, name, reported)
			}
			owners[name] = store
		}
	}
}

func TestArchivedTextKeepsEnglishWords(t *testing.T) {
	var names storename.Names
	names.Add("old", "PostgreSQL 16.1", false)
	got := names.InArchivedText("The old leader of old, 3 nodes was too old, and etcd is 2× as fast as old.")
	const want = "The old leader of PostgreSQL, 3 nodes was too old, and etcd is 2× as fast as PostgreSQL."
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesInArchivedText(t *testing.T) {
	var names storename.Names
	names.Add("etcd", "etcd 3.7.4", false)
	names.Add("etcd/old", "etcd 3.4.23", false)
	names.Add("redis", "Valkey 8.0.1", false)
	rename := names.InArchivedText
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
