package comparison_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// onDisks returns one run for each mount point, which may be DATA+LOG, in one experiment.
func onDisks(t *testing.T, mounts ...string) comparison.Measured {
	m := comparison.Measured{Environments: map[int64]record.Environment{1: {ID: 1, Cores: 2, Filesystem: "ext4"}}}
	for i, mount := range mounts {
		data, log, _ := strings.Cut(mount, "+")
		guarantees, err := json.Marshal(driver.Guarantees{DataMount: data, LogMount: log})
		if err != nil {
			t.Fatal(err)
		}
		id := int64(i + 1)
		m.Runs = append(m.Runs, record.Run{
			ID: id, Experiment: 1, Repeat: i, State: record.Complete, Store: "etcd", Nodes: 1, Threads: 1, Workload: "w", Environment: 1,
			StartedAt: time.Unix(id, 0), Fsync: time.Duration(id) * time.Millisecond, Setup: json.RawMessage("{}"), Guarantees: guarantees,
		})
		m.Summaries = append(m.Summaries, record.Summary{RunID: id, Phase: "p", Op: "set", Ops: 100, Seconds: 1, Throughput: 100})
	}
	return m
}

func TestTwoDisksAreNeverPooled(t *testing.T) {
	for name, c := range map[string]struct {
		mounts []string
		gated  bool
		want   map[string]int // runs, by the mount in the name of their series
	}{
		"repeats":         {mounts: []string{"/a", "/a"}, want: map[string]int{"": 2}},
		"two disks":       {mounts: []string{"/a", "/b", "/a"}, want: map[string]int{"/a": 2, "/b": 1}},
		"two log disks":   {mounts: []string{"/a+/b", "/a+/c"}, want: map[string]int{"/a+/b": 1, "/a+/c": 1}},
		"earlier release": {mounts: []string{"", "/a"}, want: map[string]int{"": 2}},
		"no bridge":       {mounts: []string{"", "/b", "/a"}, want: map[string]int{"/b": 2, "/a": 1}},
		"gate":            {mounts: []string{"/a", "/b"}, gated: true, want: map[string]int{"": 2}},
	} {
		m := onDisks(t, c.mounts...)
		m.Gated = c.gated
		compared, err := reader.Of(m)
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]int{}
		for _, s := range compared.Workloads[0].Series {
			_, mount, _ := strings.Cut(s.Name, "mount ")
			got[mount] = s.Runs
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestStoresOnDifferentDisksDifferInTheMount(t *testing.T) {
	for _, other := range []string{"/a", "/b", ""} {
		m := onDisks(t, "/a", other)
		m.Runs[1].Store = "zookeeper"
		compared, err := reader.Of(m)
		if err != nil {
			t.Fatal(err)
		}
		if named := slices.Contains(selection.KeysOf(compared.Workloads[0].Runs), "mount"); named != (other == "/b") {
			t.Errorf("with /a and %q, mount is a key: %v", other, named)
		}
	}
}

func TestNotesAndConditionsGiveOneFsyncTime(t *testing.T) {
	compared, err := reader.Of(onDisks(t, "/a", "/a"))
	if err != nil {
		t.Fatal(err)
	}
	w := compared.Workloads[0]
	notes := strings.Join(compared.Machines, "\n")
	if w.Fsyncs() != "fsync 1.50 ms" || !strings.Contains(notes, "an fsync takes 1.50 ms") {
		t.Errorf("got %q and %q", w.Fsyncs(), notes)
	}
}

func TestEachDiskHasItsOwnFsyncTime(t *testing.T) {
	for _, c := range []struct{ mounts, has, lacks []string }{
		{[]string{"/a", "", "/a"}, []string{"2.00 ms"}, []string{"/a"}},
		{[]string{"/a", "/b"}, []string{"1.00 ms on /a", "2.00 ms on /b"}, nil},
		{[]string{"/a", "/a+/b"}, []string{"1.00 ms", "2.00 ms", "/b"}, []string{"/a"}},
	} {
		compared, err := reader.Of(onDisks(t, c.mounts...))
		if err != nil {
			t.Fatal(err)
		}
		got := compared.Workloads[0].Fsyncs()
		for _, fact := range c.has {
			if !strings.Contains(got, fact) {
				t.Errorf("%v: %q lacks %q", c.mounts, got, fact)
			}
		}
		for _, fact := range c.lacks {
			if strings.Contains(got, fact) {
				t.Errorf("%v: %q has %q", c.mounts, got, fact)
			}
		}
	}
}
