package executor

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

const headlineFile = `name: h
stores: [a, b]
paired: true
setups: [{nodes: 3}]
workloads: [read-write]
budget: 20m
`

func TestHeadlineRuns(t *testing.T) {
	spec, err := experiment.ParseFile("h.yaml", []byte(headlineFile), workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		ended   int // runs; a repeat has two
		each    time.Duration
		decided bool
		want    int
		precise bool // the plan has a precision
	}{
		"the start, with a precision":         {precise: true, want: 6},
		"too early, with a precision":         {precise: true, ended: 4, each: time.Minute, decided: true, want: 2},
		"precise after three rounds":          {precise: true, ended: 6, each: time.Second, decided: true},
		"imprecise after three rounds":        {precise: true, ended: 6, each: time.Minute, want: 2},
		"the start":                           {want: 12},
		"too early for a decision":            {ended: 6, each: 4 * time.Minute, decided: true, want: 2},
		"decided and cheap":                   {ended: 8, each: time.Minute, decided: true, want: 4},
		"decided, and one more fits":          {ended: 8, each: 110 * time.Second, decided: true, want: 2},
		"decided and expensive":               {ended: 8, each: 3 * time.Minute, decided: true},
		"decided with enough repeats":         {ended: 12, each: time.Second, decided: true},
		"undecided":                           {ended: 12, each: time.Minute, want: 2},
		"undecided at the maximum":            {ended: 20, each: time.Second},
		"the budget has ended":                {ended: 4, each: 7 * time.Minute},
		"a repeat that has begun is finished": {ended: 3, each: time.Hour, decided: true, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			plan := *plan
			if c.precise {
				plan.Precision = 0.1
			}
			var archived []record.Run
			for _, run := range plan.Runs[:c.ended] {
				began := time.Unix(0, 0).Add(time.Duration(run.Repeat) * c.each)
				archived = append(archived, record.Run{Position: run.Position, State: record.Complete, StartedAt: began, EndedAt: began.Add(c.each)})
			}
			pending := plan.Runs[c.ended:]
			got := experiment.HeadlineRuns(&plan, pending, archived, c.decided)
			if !slices.EqualFunc(got, pending[:c.want], func(a, b experiment.Run) bool { return a.Position == b.Position }) {
				t.Errorf("got %d runs, want the next %d", len(got), c.want)
			}
		})
	}
}

func TestABudgetNeedsOneHeadline(t *testing.T) {
	for name, change := range map[string]func(*experiment.Spec){
		"two workloads":    func(s *experiment.Spec) { s.Workloads = append(s.Workloads, s.Workloads[0]) },
		"a scorecard":      func(s *experiment.Spec) { s.Scorecard = true },
		"until decided":    func(s *experiment.Spec) { s.UntilDecided = 0.05 },
		"reused clusters":  func(s *experiment.Spec) { s.ReuseClusters = true },
		"too many repeats": func(s *experiment.Spec) { s.Repeat = 201 },
		"only a precision": func(s *experiment.Spec) { s.Budget, s.Precision = 0, 0.1 },
	} {
		spec, err := experiment.ParseFile("h.yaml", []byte(headlineFile), workloads.Find)
		if err != nil {
			t.Fatal(err)
		}
		change(&spec)
		if spec.CheckKind() == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}
