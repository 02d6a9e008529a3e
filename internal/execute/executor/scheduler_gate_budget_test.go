package executor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

const gateFile = `name: g
stores: etcd
setups: [{name: a, nodes: 1}, {name: b, nodes: 1}]
workloads: [{workload: read-write, fail_on: p99>+10%}]
`

func TestBudgetInAFile(t *testing.T) {
	for source, repeats := range map[string]int{ // 0: rejected
		gateFile + "budget: 10m":              experiment.MostBlocks,
		gateFile + "budget: 10m\nrepeat: 1":   1,
		gateFile + "budget: 10m\nrepeat: 200": 200,
		gateFile + "budget: 10m\nrepeat: 201": 0,
		gateFile + "budget: 0s":               0,
		gateFile + "budget: soon":             0,
		strings.Replace(gateFile, ", fail_on: p99>+10%", "", 1) + "fail_on_inconclusive: true": 0,
	} {
		spec, err := experiment.ParseFile("g.yaml", []byte(source), workloads.Find)
		if (err != nil) != (repeats == 0) || err == nil && (spec.Repeat != repeats || spec.Gate.Budget != 10*time.Minute) {
			t.Errorf("%s\ngot %d repeats and %v, want %d", source, spec.Repeat, err, repeats)
		}
	}
}

func TestWithinBudget(t *testing.T) {
	// Each run takes a minute, so a repeat takes two, or one if its runs overlap.
	for name, c := range map[string]struct {
		ended   int // runs
		change  func(*record.Run)
		decided bool
		want    int // runs
	}{
		"nothing is known":           {want: 2 * experiment.MostBlocks},
		"the rest of the budget":     {ended: 12, want: 8},
		"decided":                    {ended: 12, decided: true},
		"decided before a look":      {ended: 8, decided: true, want: 12},
		"the budget has ended":       {ended: 20},
		"a begun repeat is finished": {ended: 21, decided: true, want: 1},
		"a failed run is repeated": {ended: 20, want: 1, change: func(r *record.Run) {
			if r.Position == 3 {
				r.State = record.Failed
			}
		}},
		"a pause does not count": {ended: 12, want: 8, change: func(r *record.Run) {
			if r.Position >= 6 {
				r.StartedAt, r.EndedAt = r.StartedAt.Add(time.Hour), r.EndedAt.Add(time.Hour)
			}
		}},
		"overlapping runs count once": {ended: 12, want: 28, change: func(r *record.Run) {
			r.StartedAt = time.Unix(int64(60*(r.Position/2)), 0)
			r.EndedAt = r.StartedAt.Add(time.Minute)
		}},
		"the slowest repeat must fit": {ended: 12, want: 2, change: func(r *record.Run) {
			if r.Position == 11 {
				r.EndedAt = r.EndedAt.Add(3 * time.Minute)
			}
		}},
	} {
		spec, err := experiment.ParseFile("g.yaml", []byte(gateFile+"budget: 21m"), workloads.Find)
		if err != nil {
			t.Fatal(err)
		}
		plan, err := experiment.NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		archived := make([]record.Run, c.ended)
		for i := range archived {
			archived[i] = record.Run{Position: i, State: record.Complete, StartedAt: time.Unix(int64(60*i), 0), EndedAt: time.Unix(int64(60*i+60), 0)}
			if c.change != nil {
				c.change(&archived[i])
			}
		}
		pending := slices.DeleteFunc(slices.Clone(plan.Runs), func(r experiment.Run) bool {
			return r.Position < c.ended && archived[r.Position].State == record.Complete
		})
		if got := len(experiment.WithinBudget(plan, pending, archived, func(string) bool { return !c.decided })); got != c.want {
			t.Errorf("%s: %d runs are needed, want %d", name, got, c.want)
		}
	}
}
