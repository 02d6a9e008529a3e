package baselinechoice

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// Doubt says that a gate starts from the side that sorts first, although another side came first.
type Doubt struct {
	Guessed, First string
	// Decisive means that the gate must not judge: the sides share a driver, and give different exit codes.
	Decisive bool
}

// Reason says why a decisive doubt prevents a verdict.
func (d *Doubt) Reason() string {
	return fmt.Sprintf("the outcome depends on the baseline, and %s came first but %s sorts first", d.First, d.Guessed)
}

// Baselines returns the names of the sides from which the workloads start.
func (c Comparison) Baselines() (names []string) {
	for _, d := range c.Result.Differences {
		if !slices.Contains(names, d.Sides[0].Name) {
			names = append(names, d.Sides[0].Name)
		}
	}
	return names
}

// Unjudged returns the verdict of a gate with a decisive doubt. It has no gated result, because a pass or a
// regression would hold for only one of the baselines.
func (c Comparison) Unjudged(d *Doubt) *comparison.FinalVerdict {
	gate := &comparison.Gate{Unjudged: []string{d.Reason()}}
	for _, checked := range c.Result.Verdict.Gate.Checked {
		gate.Checked = append(gate.Checked, comparison.Checked{Threshold: checked.Threshold, Unjudged: d.Reason()})
	}
	v := comparison.Judgement{Title: c.Result.Refs(), Gate: gate, Attempts: c.Result.Comparison.Attempts(0)}.Verdict()
	v.Failures = c.Result.Verdict.Failures
	return v
}

// CheckGate returns the most serious doubt about a gate's baseline, or nil. exitCode classifies the error of a result.
func (c Comparison) CheckGate(ctx context.Context, exitCode func(error) int) (*Doubt, error) {
	selected, err := c.selectedRuns(ctx)
	if err != nil {
		return nil, err
	}
	var found *Doubt
	tried := map[string]bool{}
	for _, d := range c.Result.Differences {
		sides := c.sidesOf(d, selected[d.Ref])
		first, err := c.firstSide(ctx, sides)
		if err != nil {
			return nil, err
		}
		// The dates decide, but no gate passes on them alone if a table lists another side first.
		if first.name == sides[0].name && c.Result.Err() == nil {
			first = topOfTable(sides)
		}
		if first.name == sides[0].name || isPlainlyEarlier(c.Query.By, sides, first) {
			continue
		}
		doubt := &Doubt{Guessed: sides[0].name, First: first.name}
		found = cmp.Or(found, doubt)
		if tried[first.name] || !shareDriver(sides[0], first) {
			continue
		}
		tried[first.name] = true
		other, err := c.versus(ctx, first.name)
		if err != nil {
			return nil, err
		}
		if exitCode(other.Err()) != exitCode(c.Result.Err()) {
			doubt.Decisive = true
			return doubt, nil
		}
	}
	return found, nil
}

// selectedRuns returns the runs of each workload. Unlike a gate's result, it has the superseded runs, because
// a side that was measured again still came first.
func (c Comparison) selectedRuns(ctx context.Context) (map[string][]*comparison.Run, error) {
	all, err := comparison.Select(ctx, c.From, c.Query.Selection, c.Query.Criteria.Needs(c.Query.By...))
	if err != nil {
		return nil, err
	}
	runs := map[string][]*comparison.Run{}
	for _, l := range all.Workloads {
		runs[l.Ref()] = append(runs[l.Ref()], l.Runs...)
	}
	return runs, nil
}

func shareDriver(a, b side) bool {
	drivers := map[string]bool{}
	for _, run := range a.runs {
		drivers[storename.Driver(run.Store)] = true
	}
	return slices.ContainsFunc(b.runs, func(run *comparison.Run) bool { return drivers[storename.Driver(run.Store)] })
}
