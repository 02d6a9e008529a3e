package archive

import (
	"errors"
	"reflect"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// TestGroupSummaries checks each group's results against its threads' samples, as written
// during the run, as recomputed after a crash, and after a merge.
func TestGroupSummaries(t *testing.T) {
	groups := []record.Group{
		{Name: "writers", Threads: 2, FirstWatcher: 3, Watchers: 1, OfferedRate: 50}, // thread 3 stands in for a watcher
		{Name: "readers", FirstThread: 2, Threads: 1, FirstWatcher: 4},
	}
	a := open(t)
	w, err := begin(t.Context(), a, 4, []record.Phase{{Name: "mixed", Groups: groups}})
	if err != nil {
		t.Fatal(err)
	}
	samples, err := writeLoad(w, 4, 1, 2, 300)
	if err := errors.Join(err, w.Finish(t.Context(), record.Complete, "")); err != nil {
		t.Fatal(err)
	}
	type total struct{ ops, errors, max int64 }
	want := map[[2]string]total{}
	for thread, group := range []string{"writers", "writers", "readers", "writers"} {
		for _, s := range samples[[2]int{0, thread}] {
			key := [2]string{group, s.Op.String()}
			sum := want[key]
			if s.Status == sample.OK {
				sum.ops, sum.max = sum.ops+1, max(sum.max, s.Latency)
			} else {
				sum.errors++
			}
			want[key] = sum
		}
	}
	check := func(a *Archive) {
		t.Helper()
		account, err := a.Account(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		got := map[[2]string]total{}
		for _, s := range account.GroupSummaries {
			got[[2]string{s.Group, s.Op}] = total{s.Ops, s.Errors, s.MaxNS}
			if s.Group == "writers" && s.ThroughputPerThread != s.Throughput/2 {
				t.Errorf("per thread: %+v", s)
			}
		}
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(account.Phases[0].Groups, groups) {
			t.Errorf("got %v of %v, want %v", got, account.Phases[0].Groups, want)
		}
		checkSums(t, a, 1)
		sound(t, a)
	}
	check(a)
	if err := a.settle(t.Context(), 1, ending{state: record.Interrupted, at: w.began, failure: orphaned}); err != nil {
		t.Fatal(err)
	}
	check(a)
	merged := open(t)
	if _, err := merged.Merge(t.Context(), a, MergeOptions{}, func(int, int) {}); err != nil {
		t.Fatal(err)
	}
	check(merged)

	if _, err := a.writer.ExecContext(t.Context(), "delete from group_summaries where client_group = 'readers'"); err != nil {
		t.Fatal(err)
	}
	if _, err := a.GroupSummaries(t.Context()); !errors.Is(err, ErrDamaged) {
		t.Errorf("reading with missing rows: %v", err)
	}
}
