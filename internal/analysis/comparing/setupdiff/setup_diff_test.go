package setupdiff_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/text/secret"
)

type record = comparisontest.Record

func TestOf(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*record)
		want   []string
	}{
		{"nothing", func(*record) {}, nil},
		{"an option and a label", func(r *record) {
			r.Options = map[string]string{"limit": "1"}
			r.Labels = map[string]string{"config": "after"}
		}, []string{"limit: default | 1", "label config: none | after"}},
		{"the binary only chose the version", func(r *record) {
			r.StoreVersion = "3.7.0"
			r.Options = map[string]string{"binary": "/opt/etcd"}
		}, []string{"version: 3.6.0 | 3.7.0"}},
		{"a secret", func(r *record) {
			r.Options = map[string]string{"password": "hunter2"}
		}, []string{"password: default | " + secret.Value("password", "hunter2")}},
		{"the durability", func(r *record) { r.Durability = driver.DurableMemory }, []string{"durability: fsync | memory"}},
		{"a guarantee that writes do not use", func(r *record) { r.Promised = driver.Sequential }, nil},
		{"a parameter", func(r *record) { r.Params = map[string]string{"size": "4096"} }, []string{"param size: none | 4096"}},
		{"the endpoints of another store", func(r *record) {
			r.Store = "zookeeper"
			r.Endpoints = []string{"http://me:hunter2@a:1", "http://me:hunter3@b:1"}
		}, []string{"store: etcd | ZooKeeper", "endpoints: none | http://me:(secret)@a:1,http://me:(secret)@b:1"}},
		{"the plugin's build", func(r *record) { r.Plugin = "fedcba9876543210" }, []string{"plugin binary: unknown | fedcba987654"}},
		{"the machine", func(r *record) { r.Machine = "EPYC" }, []string{"machine: 1 | 2"}},
		{"another store has its own version and options", func(r *record) {
			r.Store = "zookeeper"
			r.StoreVersion = "3.8.0"
			r.Options = map[string]string{"heap": "1g"}
		}, []string{"store: etcd | ZooKeeper"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := record{Run: 1, Experiment: 1, Store: "etcd", StoreVersion: "3.6.0", Nodes: 1, Threads: 10, Machine: "Xeon"}
			before.Phase = "write"
			before.Op = "set"
			before.Ops = 1000
			before.Throughput = 1000
			after := before
			after.Run = 2
			after.Experiment = 2
			test.change(&after)
			all, err := difference.By(comparisontest.Compare(t, []record{before, after}).Comparison, []string{"experiment"}, "")
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, row := range setupdiff.Of(all[0]) {
				got = append(got, row.Name+": "+strings.Join(row.Values, " | "))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestManyValuesAreShortened(t *testing.T) {
	side := func(values string) []*comparison.ComparedRun {
		var records []record
		for i, value := range strings.Fields(values) {
			labels := map[string]string{"build": value}
			records = append(records, record{Run: int64(i + 1), Store: "etcd", Nodes: 1, Threads: 1, Op: "set", Ops: 10, Throughput: 10, Labels: labels})
		}
		return comparisontest.Workload(t, records).Runs
	}
	for _, c := range []struct{ first, second, want string }{
		{"1 2 3", "4", "1, 2, 3 | 4"},
		{"8 16 32 128", "4", "8 to 128 (4 values) | 4"},
		{"a b c d", "a b c d e", "4 values | 5 values"},
		{"1 2 3 9", "1 5 6 9", "1 to 9 (4 values) | 1 to 9 (4 values), but others"},
	} {
		rows := setupdiff.Between(side(c.first), side(c.second))
		if len(rows) != 1 || strings.Join(rows[0].Values, " | ") != c.want {
			t.Errorf("got %+v, want %q", rows, c.want)
		}
	}
}
