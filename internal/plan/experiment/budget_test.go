package experiment_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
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
		gateFile + "budget: 10m":              experiment.MaxBlocks,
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
		"nothing is known":           {want: 2 * experiment.MaxBlocks},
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
		pending := moreslices.Filter(plan.Runs, func(r experiment.PlannedRun) bool {
			return r.Position >= c.ended || archived[r.Position].State != record.Complete
		})
		if got := len(experiment.WithinBudget(plan, pending, archived, func(string) bool { return !c.decided })); got != c.want {
			t.Errorf("%s: %d runs are needed, want %d", name, got, c.want)
		}
	}
}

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
			if !slices.EqualFunc(got, pending[:c.want], func(a, b experiment.PlannedRun) bool { return a.Position == b.Position }) {
				t.Errorf("got %d runs, want the next %d", len(got), c.want)
			}
		})
	}
}

// spendBudget executes an undecided experiment in virtual time, in which each run takes a minute. The first repeat
// is executed `attempts` times. The runs of a paired round start and end together.
func spendBudget(plan *experiment.Plan, attempts int) (repeats int, spent time.Duration) {
	var archived []record.Run
	for pending := plan.Runs; len(experiment.HeadlineRuns(plan, pending, archived, false)) > 0; repeats++ {
		size := slices.IndexFunc(pending, func(r experiment.PlannedRun) bool { return r.Repeat > repeats })
		if size < 0 {
			size = len(pending)
		}
		for _, round := range slices.Repeat(plan.Rounds(pending[:size]), attempts) {
			began := time.Unix(0, 0).Add(spent)
			took := time.Duration(len(round)) * time.Minute
			for _, run := range round {
				archived = append(archived, record.Run{Position: run.Position, State: record.Complete, StartedAt: began, EndedAt: began.Add(took)})
			}
			spent += took
		}
		pending = pending[size:]
		attempts = 1
	}
	return repeats, spent
}

func TestLawAnUndecidedSweepUsesItsBudget(t *testing.T) {
	_, plan := plainRun(t, "workloads: [lock], setups: [{nodes: 3}]", nil)
	const repeat = 2 * time.Minute
	single := time.Duration(countOnce(plan.Runs)) * time.Minute
	if single == 0 {
		t.Fatal("the plan has no single runs")
	}
	if len(plan.Rounds(plan.Runs)) != design.HeadlineRepeats {
		t.Fatal("the single runs are not paired with a repeat")
	}
	plan.SoftBudget = false
	for _, paired := range []bool{true, false} {
		plan.Paired = paired
		for attempts := 1; attempts <= 2; attempts++ {
			for want := 2; want <= 10; want++ {
				plan.Budget = single + time.Duration(want+attempts-1)*repeat + repeat/2
				if repeats, spent := spendBudget(plan, attempts); repeats != want {
					t.Errorf("paired=%t, %d attempts, a budget of %v: %d repeats in %v, want %d", paired, attempts, plan.Budget, repeats, spent, want)
				}
			}
		}
	}
}

func TestAnEarlierPlanStillEndsWhereItDid(t *testing.T) {
	_, plan := plainRun(t, "workloads: [lock], setups: [{nodes: 3}]", nil)
	plan.SoftBudget = false
	plan.Budget = time.Duration(countOnce(plan.Runs)+7) * time.Minute
	document, err := json.Marshal(plan)
	if err != nil {
		t.Fatal(err)
	}
	archived, err := design.Decode(document)
	if err != nil {
		t.Fatal(err)
	}
	for version, want := range map[int]int{8: 2, design.LatestVersion(): 3} {
		archived.Version = version
		document, err = archived.Encode()
		if err != nil {
			t.Fatal(err)
		}
		read, err := experiment.ParsePlan(document, workloads.Find)
		if err != nil {
			t.Fatal(err)
		}
		if repeats, _ := spendBudget(read, 1); repeats != want {
			t.Errorf("version %d: %d repeats, want %d", version, repeats, want)
		}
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
