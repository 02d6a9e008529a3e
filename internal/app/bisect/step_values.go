package bisect

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// measurement holds the runs of one step.
type measurement struct {
	experiment int64
	rounds     [][]record.Run // one run per side; the zero Run if it never started
	results    []difference.RunValues
	failure    error // of the first failed run; nil if the step was replayed
	replayed   bool
	took       time.Duration
}

// String names the experiment for a line of progress.
func (m *measurement) String() string {
	text := fmt.Sprintf("experiment %d, %s", m.experiment, format.Count(len(m.rounds), "round"))
	if m.replayed {
		return text + ", archived"
	}
	return text + " in " + format.Duration(m.took)
}

// completeRuns returns the IDs of the step's complete runs.
func (m *measurement) completeRuns() (ids []int64) {
	for _, run := range slices.Concat(m.rounds...) {
		if run.State == record.Complete {
			ids = append(ids, run.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// values is what a step says about one result.
type values struct {
	rounds  [][]float64 // the rounds in which every side has a value
	invalid string      // a warning that invalidates one of them
	sides   []sideProblems
}

// sideProblems describes the runs of one side that gave no value. Interrupted runs do not count.
type sideProblems struct {
	runs    int
	lacking bool   // a complete run lacks the result
	cause   string // of the first such run
}

// valuesOf extracts a result from the step's runs. The name is that of the result in a sentence.
func (m *measurement) valuesOf(part comparison.Part, name string, sides int) values {
	var runs map[int64]difference.RunValue
	if i := slices.IndexFunc(m.results, func(r difference.RunValues) bool { return r.Part == part }); i >= 0 {
		runs = m.results[i].Runs
	}
	v := values{sides: make([]sideProblems, sides)}
	for _, round := range m.rounds {
		var numbers []float64
		var invalid string
		for i, run := range round {
			value, known := runs[run.ID]
			problems := &v.sides[i]
			var cause string
			switch {
			case run.State == record.Failed:
				cause = "failed: " + firstLine(run.Error)
			case run.State != record.Complete:
				continue
			case run.LostNodes > 0:
				cause = "lost a node"
			case !known:
				problems.lacking = true
				cause = "has no " + name + " (too few successful operations, or not recorded)"
			case value.Failed != "":
				cause = "is invalid: " + value.Failed
			default:
				numbers = append(numbers, value.Value)
				invalid = cmp.Or(invalid, value.Invalid)
				continue
			}
			problems.runs++
			problems.cause = cmp.Or(problems.cause, fmt.Sprintf("run %d %s", run.ID, cause))
		}
		if len(numbers) == sides {
			v.rounds = append(v.rounds, numbers)
			v.invalid = cmp.Or(v.invalid, invalid)
		}
	}
	return v
}

// lacking returns the first side of which a complete run lacks the result, or -1.
func (v values) lacking() int {
	return slices.IndexFunc(v.sides, func(p sideProblems) bool { return p.lacking })
}

// worst returns the side with the most problems, or -1 if none has any.
func (v values) worst() int {
	worst := -1
	for i, p := range v.sides {
		if p.runs > 0 && (worst < 0 || p.runs > v.sides[worst].runs) {
			worst = i
		}
	}
	return worst
}
