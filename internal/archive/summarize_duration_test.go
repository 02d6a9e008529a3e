package archive

import (
	"errors"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestAGroupsRateCoversItsOwnTime(t *testing.T) {
	var steady []sample.Sample
	for at := int64(0); at < second; at += second / 100 {
		steady = append(steady, sample.Sample{Op: sample.OpCreate, Intended: at, Start: at, Latency: 1e6})
	}
	threads := [][]sample.Sample{
		steady,
		{{Op: sample.OpGet, Latency: second / 10}},
		{{Op: sample.OpGet, Latency: 5 * second}},
	}
	for _, c := range []struct {
		name                string
		ownTime             bool
		planned             time.Duration
		writers, rare, late float64
	}{
		{"a timed phase", true, time.Second, 100, 1, 0.2},
		{"a counted phase", true, 0, 100 / 0.991, 10, 0.2},
		{"a phase that ended early", true, time.Minute, 20, 0.2, 0.2},
		{"an earlier release", false, 0, 20, 0.2, 0.2},
	} {
		t.Run(c.name, func(t *testing.T) {
			var groups []record.Group
			for i, name := range []string{"writers", "rare", "late"} {
				groups = append(groups, record.Group{Name: name, FirstThread: i, Threads: 1, FirstWatcher: 3, OwnTime: c.ownTime, Planned: c.planned})
			}
			a := open(t)
			w, err := begin(t.Context(), a, len(threads), []record.Phase{{Name: "load", Groups: groups}})
			if err != nil {
				t.Fatal(err)
			}
			err = errors.Join(w.Started(time.Now(), ""), w.PhaseStarted(0, 0))
			for i, samples := range threads {
				err = errors.Join(err, w.Chunk(sample.Header{Thread: i, Count: len(samples)}, sample.NewEncoder().Append(nil, samples)))
			}
			err = errors.Join(err, w.PhaseEnded(0, 5*time.Second, 102, 0), w.Finish(t.Context(), record.Complete, ""))
			if err != nil {
				t.Fatal(err)
			}
			want := map[string]float64{"writers/create": c.writers, "rare/get": c.rare, "late/get": c.late, "/create": c.writers, "/get": c.rare + c.late}
			check := func(a *Archive) {
				t.Helper()
				account, err := a.Account(t.Context(), 1)
				all := slices.Concat(account.Summaries, account.GroupSummaries)
				if err != nil || len(all) != len(want) {
					t.Fatalf("got %v, %v", all, err)
				}
				for _, s := range all {
					if name := s.Group + "/" + s.Op; math.Abs(s.Throughput-want[name]) > 1e-9 {
						t.Errorf("%s has %v per second, want %v", name, s.Throughput, want[name])
					}
				}
				sound(t, a)
			}
			check(a)
			if err := a.settle(t.Context(), 1, ending{state: record.Interrupted, at: w.began, failure: orphaned}); err != nil {
				t.Fatal(err)
			}
			merged := open(t)
			if _, err := merged.Merge(t.Context(), a, MergeOptions{}, func(int, int) {}); err != nil {
				t.Fatal(err)
			}
			check(merged)
		})
	}
}
