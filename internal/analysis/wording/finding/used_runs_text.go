package finding

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Basis names the runs that a conclusion rests on, and the compared runs that it leaves out.
type Basis struct {
	Used, Omitted ExperimentRuns
	From, Until   time.Time       // the starts of the first and last runs that are used
	Stores        []string        // the stores that only the omitted runs have
	Changes       []Contradiction // the newest first
	// Rebuilt names the stores whose runs are pooled over several builds of their plugin.
	Rebuilt []string
	// EarlierSessions means that only older results of a used import are omitted. Its report would omit them too.
	EarlierSessions bool
	HasHistory      bool // choosing the runs needed their history, and that lists a change
}

// ExperimentRuns counts the runs of some experiments.
type ExperimentRuns struct {
	Experiments []int64 // in ascending order
	Runs        int
}

func (e ExperimentRuns) String() string {
	return format.Count(e.Runs, "run") + " of " + NameExperiments(e.Experiments)
}

// Besides describes omitted runs, and says which of their experiments are partly used.
func (e ExperimentRuns) Besides(used []int64) string {
	isUsed := func(id int64) bool { return slices.Contains(used, id) }
	whole := moreslices.Filter(e.Experiments, func(id int64) bool { return !isUsed(id) })
	partly := moreslices.Filter(e.Experiments, isUsed)
	switch {
	case len(partly) == 0:
		return e.String()
	case len(whole) == 0:
		return format.Count(e.Runs, "other run") + " of " + NameExperiments(partly)
	}
	return ExperimentRuns{whole, e.Runs}.String() + " and the rest of " + NameExperiments(partly)
}

// NameExperiments lists a few experiments, and counts more.
func NameExperiments(experiments []int64) string {
	const maxIDs = 4
	if len(experiments) > maxIDs {
		return format.Count(len(experiments), "experiment")
	}
	ids := make([]string, len(experiments))
	for i, id := range experiments {
		ids[i] = strconv.FormatInt(id, 10)
	}
	return "experiment" + format.If(len(ids) > 1, "s") + " " + List(ids)
}

// Contradiction is a result that differs between two experiments with the same setup.
type Contradiction struct {
	Before, After  int64
	Series, Result string
	Ratio          float64
}

// String returns one line, or nothing if all runs are used, agree and come from one build.
func (b Basis) String() string { return join(" ", b.describeChanges(), b.describeRuns()) }

func (b Basis) describeChanges() string {
	if len(b.Changes) == 0 {
		return ""
	}
	c := b.Changes[0]
	more := format.If(len(b.Changes) > 1, ", after "+format.Count(len(b.Changes)-1, "earlier change"))
	return fmt.Sprintf("The results changed between experiments %d and %d (%s: %s %s)%s, so these are not pooled.",
		c.Before, c.After, c.Series, c.Result, format.Change(c.Ratio-1), more)
}

func (b Basis) describeRuns() string {
	if b.Omitted.Runs == 0 && len(b.Rebuilt) == 0 {
		return ""
	}
	if b.Omitted.Runs == 0 {
		return b.DescribeUsed()
	}
	stores := format.If(len(b.Stores) > 0, ", including all runs of "+listOrCount(b.Stores, "store"))
	advice := "; see `" + nextcommand.Look(b.Omitted.Experiments) + "`"
	if b.EarlierSessions {
		advice = format.If(b.HasHistory, "; see `benchctl history`")
	}
	return fmt.Sprintf("%s Left out: %s%s%s.", b.DescribeUsed(), b.Omitted.Besides(b.Used.Experiments), stores, advice)
}

// DescribeUsed returns a sentence that names the used runs.
func (b Basis) DescribeUsed() string {
	when := format.LocalTime(b.From).Format(time.DateOnly)
	if until := format.LocalTime(b.Until).Format(time.DateOnly); until != when {
		when += " to " + until
	}
	rebuilt := format.If(len(b.Rebuilt) > 0, ", with several plugin builds for "+List(b.Rebuilt))
	return fmt.Sprintf("Based on %s (%s)%s.", b.Used, when, rebuilt)
}

func listOrCount(names []string, noun string) string {
	const maxNames = 3
	if len(names) > maxNames {
		return format.Count(len(names), noun)
	}
	return List(names)
}

// Reverses reports whether a summary puts another store ahead of one that leads in a second summary.
func (s *Findings) Reverses(other *Findings) bool {
	own, theirs := s.BySetup, other.BySetup
	if len(own.leaders()) == 0 {
		return false
	}
	leads := func(store string) bool { return slices.Contains(theirs.leaders(), store) }
	return slices.ContainsFunc(own.Stores, leads) && !slices.ContainsFunc(own.leaders(), leads)
}

// leaders returns the stores that are ahead, as measured, in any result of the main setup.
func (s Setups) leaders() (stores []string) {
	if len(s.All) == 0 {
		return nil
	}
	for _, r := range s.MainSetup().Results {
		if r.Case != nil {
			stores = append(stores, s.Stores[r.Case.Leader])
		}
	}
	return stores
}
