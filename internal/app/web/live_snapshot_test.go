package web

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/workloads"
)

// A long run's view stays within the column limit and still counts all operations.
func TestColumnsOfALongRun(t *testing.T) {
	f := &follower{run: record.Run{ID: 1, Store: "s", Nodes: 1, Threads: 1, Workload: "w"}, place: "Run 1", width: 1, nodes: map[string][]record.NodeSecond{"n": {{Node: "n", Second: 999, Seconds: 1, CPUSeconds: 0.5, RSSBytes: 3 << 20}}}}
	const long = 1001 // seconds; the last is incomplete
	for second := range int64(long) {
		f.ops, f.errors = append(f.ops, second), append(f.errors, 1)
		f.take([]sample.Sample{{Intended: second * 1e9, Start: second*1e9 + 1e6, Latency: 2e6}})
	}
	v := f.view([]record.Phase{{Name: "load", Begun: true}, {Name: "later"}})
	if v.Width != 8 || len(v.Ops) != 125 || len(v.Heat.Columns) != 125 {
		t.Fatalf("%d columns of %v s, %d in the heat map", len(v.Ops), v.Width, len(v.Heat.Columns))
	}
	if got, want := v.Ops[124], float64(992+999)/2; got != want || v.Errors[124] != 1 {
		t.Errorf("the last column has %v operations and %v failures a second, want %v and 1", got, v.Errors[124], want)
	}
	if p50, p99 := v.P50[0], v.P99[0]; !(p50 > 2.9 && p50 < 3.1) || !math.IsNaN(p99) {
		t.Errorf("p50 %v, p99 %v", p50, p99)
	}
	if u := v.Nodes[0]; u.CPU[124] != 0.5 || u.Memory[124] != 3 || !math.IsNaN(u.CPU[0]) {
		t.Errorf("the node has %v CPUs and %v MiB", u.CPU[124], u.Memory[124])
	}
	if len(v.Phases) != 1 || !strings.Contains(v.Said, "996 ops/s after 16m40s") || !strings.Contains(v.Said, "1,001 failed") {
		t.Errorf("%v, %q", v.Phases, v.Said)
	}
}

func TestAViewKeepsEarlierFailuresAndKnowsItsAge(t *testing.T) {
	zero := time.Unix(1000, 0)
	f := &follower{run: record.Run{Zero: zero}, width: 1, now: zero.Add(time.Minute), ops: []int64{5, 5, 5, 5}, errors: []int64{0, 8, 0, 0}}
	v := f.view(nil)
	if !strings.Contains(v.Said, "8 failed") || v.Until != zero.Add(3*time.Second).UnixMilli() {
		t.Errorf("%q has data until %v", v.Said, time.UnixMilli(v.Until).Sub(zero))
	}
}

// Only a timed phase shows its remaining time.
func TestRemainingPhaseTime(t *testing.T) {
	zero := time.Unix(1000, 0)
	shipped, err := workloads.Find("leader-kill")
	if err != nil {
		t.Fatal(err)
	}
	run := record.Run{Zero: zero, WorkloadSHA256: "a", Params: map[string]string{"duration": "90s", "warmup": "10s"}}
	f := &follower{run: run, lasts: durations(run, []record.Workload{{SHA256: "a", Name: "leader-kill", Source: string(shipped.Text())}})}
	fill, warmup, load := record.Phase{Name: "fill", Begun: true}, record.Phase{Name: "warm-up", Begun: true, Started: 2 * time.Second}, record.Phase{Name: "load"}
	for _, c := range []struct {
		name   string
		phases []record.Phase
		after  time.Duration
		want   string // empty if the remaining time is unknown
	}{
		{"every key is created", []record.Phase{fill, warmup, load}, time.Second, ""},
		{"others follow", []record.Phase{warmup, load}, 5500 * time.Millisecond, "Phase warm-up has run for 3 s of 10 s: 7 s left, and 1m37s until all phases end."},
		{"the last", []record.Phase{{Name: "load", Begun: true, Started: 12 * time.Second}}, time.Minute, "Phase load has run for 48 s of 1m30s: 42 s left."},
		{"longer than it should", []record.Phase{{Name: "load", Begun: true}}, time.Hour, "Phase load has run for 1m30s of 1m30s: 0 s left."},
		{"it has ended", []record.Phase{{Name: "load", Begun: true, Ended: time.Second}}, time.Minute, ""},
	} {
		f.now = zero.Add(c.after)
		if p := f.progressOf(c.phases); (p == nil) != (c.want == "") || p != nil && p.Said != c.want {
			t.Errorf("%s: %+v, want %q", c.name, p, c.want)
		}
	}
}
