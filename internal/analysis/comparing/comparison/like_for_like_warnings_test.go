package comparison_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// promising returns a record for a setup with the given guarantees.
func promising(store string, nodes int, durability driver.Durability, reads driver.Consistency, options map[string]string, notes ...string) comparisontest.Record {
	r := comparisontest.NewRecord(store, nodes, 1, "read-modify-write", 1)
	r.Durability, r.Promised, r.Options, r.Notes = durability, reads, options, notes
	return r
}

func TestGuaranteeLinesNameTheDistinguishingKey(t *testing.T) {
	synced, loose := map[string]string{"sync": "true", "heap": "1g"}, map[string]string{"sync": "false", "heap": "2g"}
	records := []comparisontest.Record{
		promising("etcd", 1, "fsync", "linearizable", nil, "a note"),
		promising("etcd", 3, "fsync", "linearizable", nil, "a note", "more than one node"),
		promising("etcd", 5, "fsync", "linearizable", nil, "a note", "more than one node"),
		promising("raftembed", 1, "fsync", "linearizable", synced),
		promising("raftembed", 3, "fsync", "linearizable", synced),
		promising("raftembed", 1, "memory", "linearizable", loose),
		promising("raftembed", 3, "memory", "linearizable", map[string]string{"sync": "false", "heap": "1g"}),
		promising("zookeeper", 1, "fsync", "linearizable", nil),
		promising("zookeeper", 3, "fsync", "sequential", nil),
		promising("zookeeper", 5, "fsync", "sequential", nil),
	}
	want := []string{
		"etcd, 1 node: writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread; a note",
		"etcd, 3 or 5 nodes: writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread; a note; more than one node",
		"raftembed, sync true: writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread",
		"raftembed, sync false: writes acknowledged in memory of a majority, linearizable reads, 1 connection per thread",
		"ZooKeeper, 1 node: writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread",
		"ZooKeeper, 3 or 5 nodes: writes acknowledged after fsync on a majority, sequential reads, 1 connection per thread",
	}
	if diff := cmp.Diff(want, comparisontest.Compare(t, records).Guarantees); diff != "" {
		t.Error(diff)
	}
	want = []string{"unequal guarantees: " +
		"etcd, raftembed with sync true, ZooKeeper with 1 node: writes acknowledged after fsync on a majority, linearizable reads; " +
		"ZooKeeper with 3 or 5 nodes: writes acknowledged after fsync on a majority, sequential reads; " +
		"raftembed with sync false: writes acknowledged in memory of a majority, linearizable reads"}
	if diff := cmp.Diff(want, unequal(t, records)); diff != "" {
		t.Error(diff)
	}
	if got := unequal(t, records[:5]); len(got) > 0 {
		t.Errorf("%q", got)
	}
	unknown := []comparisontest.Record{promising("etcd", 1, driver.NotKnown, "linearizable", nil)}
	if got := unequal(t, unknown); len(got) > 0 {
		t.Errorf("of a single series: %q", got)
	}
	unknown = append(unknown, promising("zookeeper", 1, driver.NotKnown, "linearizable", nil))
	want = []string{"unequal guarantees: etcd, ZooKeeper: writes acknowledged on a majority (fsync not known), linearizable reads; unknown guarantees count as unequal"}
	if diff := cmp.Diff(want, unequal(t, unknown)); diff != "" {
		t.Error(diff)
	}
}

// unequal returns the warnings about unequal guarantees.
func unequal(t *testing.T, records []comparisontest.Record) []string {
	t.Helper()
	var messages []string
	for _, c := range comparisontest.Workload(t, records).Caveats {
		if c.Code == "unequal-guarantees" {
			messages = append(messages, c.Message)
		}
	}
	return messages
}

func TestTLSIsADifferentTransport(t *testing.T) {
	with := func(store, ca string) comparisontest.Record {
		return promising(store, 1, "fsync", "linearizable", map[string]string{"tls-ca": ca})
	}
	for ca, want := range map[string]bool{"": true, "other.pem": false} {
		c := comparisontest.Compare(t, []comparisontest.Record{with("etcd", "ca.pem"), with("zookeeper", ca)})
		warnings := strings.Join(c.Workloads[0].Warnings, "\n")
		if got := strings.Contains(warnings, "different transports: runs of etcd with TLS"); got != want {
			t.Errorf("zookeeper.tls-ca=%s: warnings %q", ca, warnings)
		}
	}
}

func TestOmittedEffectsMakeLoadsUnlike(t *testing.T) {
	run := func(store string, without ...string) comparisontest.Record {
		r := promising(store, 1, "fsync", "linearizable", nil)
		r.Without = without
		return r
	}
	for name, c := range map[string]struct {
		records []comparisontest.Record
		warns   bool
	}{
		"one store":    {[]comparisontest.Record{run("etcd"), run("etcd", "compaction")}, true},
		"two stores":   {[]comparisontest.Record{run("etcd"), run("kine", "compaction")}, true},
		"both without": {[]comparisontest.Record{run("etcd", "compaction"), run("kine", "compaction")}, false},
	} {
		w := comparisontest.Compare(t, c.records).Workloads[0]
		if warned := strings.Contains(strings.Join(w.Warnings, "\n"), "without compaction"); warned != c.warns || len(w.Series) != 2 {
			t.Errorf("%s: %d series, warnings %q", name, len(w.Series), w.Warnings)
		}
	}
}
