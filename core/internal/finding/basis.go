package finding

import (
	"fmt"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/rerun"
)

// Basis names the runs that a conclusion rests on, and the compared runs that it leaves out.
type Basis struct {
	Used, Omitted ExperimentRuns
	From, Until   time.Time // the starts of the first and last runs that are used
	Stores        []string  // the stores that only the omitted runs have
	// These are the reasons for which experiments are omitted.
	OtherSettings, FewRepeats, Invalid bool
	// Rebuilt names the stores whose runs are pooled over several builds of their plugin.
	Rebuilt []string
}

// ExperimentRuns counts the runs of some experiments.
type ExperimentRuns struct {
	Experiments []int64 // in ascending order
	Runs        int
}

func (e ExperimentRuns) String() string {
	const most = 4
	runs := format.Count(e.Runs, "run")
	if len(e.Experiments) > most {
		return runs + " of " + format.Count(len(e.Experiments), "experiment")
	}
	ids := make([]string, len(e.Experiments))
	for i, id := range e.Experiments {
		ids[i] = strconv.FormatInt(id, 10)
	}
	return runs + " of experiment" + textIf(len(ids) > 1, "s") + " " + List(ids)
}

// String returns one line, or nothing if no run is omitted and no builds are pooled.
func (b Basis) String() string {
	if b.Omitted.Runs == 0 && len(b.Rebuilt) == 0 {
		return ""
	}
	when := b.From.Local().Format(time.DateOnly)
	if until := b.Until.Local().Format(time.DateOnly); until != when {
		when += " to " + until
	}
	rebuilt := textIf(len(b.Rebuilt) > 0, ", with several plugin builds for "+List(b.Rebuilt))
	used := fmt.Sprintf("Based on %s (%s)%s.", b.Used, when, rebuilt)
	if b.Omitted.Runs == 0 {
		return used
	}
	reasons := join(" or ", textIf(b.OtherSettings, "other settings"), textIf(b.FewRepeats, "too few repeats"), textIf(b.Invalid, "invalid results"))
	stores := textIf(len(b.Stores) > 0, ", including all runs of "+listOrCount(b.Stores, "store"))
	return fmt.Sprintf("%s Left out: %s (%s)%s; see `%s`.", used, b.Omitted, reasons, stores, rerun.Look(b.Omitted.Experiments))
}

func listOrCount(names []string, noun string) string {
	const most = 3
	if len(names) > most {
		return format.Count(len(names), noun)
	}
	return List(names)
}

// WithOthers adds to an overall finding the number of selected workloads that it does not cover.
func WithOthers(overall string, others int) string {
	switch others {
	case 0:
		return overall
	case 1:
		return overall + " One other workload was measured separately."
	}
	return overall + " " + format.Count(others, "other workload") + " were measured separately."
}
