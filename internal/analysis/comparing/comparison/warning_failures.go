package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// failed warns of failed operations. It returns one warning per series and operation, or a
// single warning if there would be too many. The warning for the worst case includes the
// most frequent error.
func failed(wl *Workload, why failureIndex) []Caveat {
	const few = 6
	type failedOp struct {
		series *Series
		op     *Operation
		share  float64
	}
	var all []failedOp
	worst := 0
	for _, s := range wl.Series {
		for i := range s.Operations {
			o := &s.Operations[i]
			if o.Errors == 0 || o.NotTakenOverWithin() > 0 {
				continue
			}
			all = append(all, failedOp{s, o, float64(o.Errors) / float64(o.Ops+o.Errors)})
			if all[len(all)-1].share > all[worst].share {
				worst = len(all) - 1
			}
		}
	}
	var caveats []Caveat
	var affects []Affected
	for i, o := range all {
		var reason string
		var count int64
		if i == worst {
			reason, count = why.mostFrequent(o.op.Rows)
		}
		w := warning.OperationsFailed.New(
			warning.Phase(o.op.Phase),
			warning.Ops(o.op.Rows[0].Part().Label()),
			warning.Int("failed", o.op.Errors),
			warning.Int("total", o.op.Ops+o.op.Errors),
			warning.Fraction(o.share),
			warning.Int("most_common", count),
			warning.Detail(reason),
			warning.Int("cases", len(all)).If(len(all) > few),
		)
		// A phase that waits for the store to recover consists mostly of its outage.
		if o.op.Ops > 0 && slices.ContainsFunc(o.op.Rows[0].Faults, func(fault record.Fault) bool { return fault.Phase == o.op.Phase && fault.FillsPhase() }) {
			w.Severity = record.SeverityNote
		}
		if wl.AboutAnomalies() && o.op.Rows[0].HasFaultsIn(o.op.Phase) && metric.Of(wl.Answers.Figures[0]).Anomaly {
			w.Severity = record.SeverityNote // the operations only keep the store busy
		}
		if w.Severity == record.SeverityInvalid && o.series.recoveredIn(o.op.Phase) {
			w.Severity = record.SeverityCaution
		}
		at := Affected{Series: o.series.Name, Phase: o.op.Phase, Group: o.op.Group, Op: o.op.Op, Severity: w.Severity}
		caveats = append(caveats, NewCaveat(warning.Named(o.series.Label, w), at)...)
		affects = append(affects, at)
	}
	if len(all) > few {
		return NewCaveat(caveats[worst].Warning, affects...)
	}
	return caveats
}

// failureIndex indexes errors by run, phase and operation.
type failureIndex map[failing][]record.Failure

type failing struct {
	run       int64
	phase, op string
}

func indexFailures(failures []record.Failure) failureIndex {
	i := failureIndex{}
	for _, f := range failures {
		of := failing{f.RunID, f.Phase, f.Op}
		i[of] = append(i[of], f)
	}
	return i
}

// mostFrequent returns the most common error of rows and its count, or "" if none is known.
func (i failureIndex) mostFrequent(rows []*Row) (reason string, count int64) {
	counts := map[string]int64{}
	most := ""
	for _, row := range rows {
		if row.Group != "" && i.total(row) != row.Errors {
			return "", 0 // errors are not archived by client group, and this operation also failed in another group
		}
		for _, f := range i[failing{row.RunID, row.Phase, row.Op}] {
			said := f.Said()
			counts[said] += f.Count
			if n := counts[said]; n > counts[most] || n == counts[most] && said < most {
				most = said
			}
		}
	}
	return most, counts[most]
}

// total counts the failures of a row's operation in all client groups.
func (i failureIndex) total(row *Row) (n int64) {
	for _, f := range i[failing{row.RunID, row.Phase, row.Op}] {
		n += f.Count
	}
	return n
}

// compares reports whether a run is compared.
func (m *Measured) compares(run *ComparedRun) bool {
	if m.Incomplete {
		return true
	}
	return run.State == record.Complete && !run.Replaced && (run.LostNodes == 0 || m.Lost)
}

// incomplete warns of runs that are excluded because they did not complete. A run that was merely
// interrupted and then repeated says nothing about the store, and leaves no result missing.
func (m *Measured) incomplete(runs []*ComparedRun) []Caveat {
	byExperiment := map[int64][]*ComparedRun{}
	for _, run := range runs {
		byExperiment[run.Experiment] = append(byExperiment[run.Experiment], run)
	}
	wasRepeated := func(run *ComparedRun) bool {
		repeats := func(other *ComparedRun) bool {
			return other.Position == run.Position && other.ID > run.ID && m.compares(other)
		}
		return run.Position >= 0 && slices.ContainsFunc(byExperiment[run.Experiment], repeats)
	}
	counts := map[record.State]int{}
	var n, broken int
	var first mention
	for _, run := range runs {
		if run.State == record.Interrupted && run.Verified != record.Violated && run.LostNodes == 0 && wasRepeated(run) {
			continue
		}
		explained := run.RanOutOfMemory() && run.Verified != record.Violated // see WarnMemoryKills
		if run.State != record.Complete && !m.compares(run) && !explained {
			counts[run.State]++
			n++
			if run.Verified != record.Violated {
				continue
			}
			broken++
			if broken == 1 {
				first = mentionStore(storename.Of(runs), run.Store).after(fmt.Sprintf("run %d of ", run.ID))
			}
		}
	}
	if n == 0 {
		return nil
	}
	var states []string
	for _, state := range []record.State{record.Failed, record.Interrupted, record.Running} {
		if counts[state] > 0 {
			states = append(states, fmt.Sprintf("%d %s", counts[state], state))
		}
	}
	return NewCaveat(warning.RunsIncomplete.New(warning.Count("runs", len(runs), "selected run"), warning.String("states", strings.Join(states, ", ")),
		warning.Int("violations", broken), first.as("first")))
}

// warnLostNodes warns of complete runs that are excluded because they lost a node.
func (m *Measured) warnLostNodes(runs []*ComparedRun) []Caveat {
	lost := 0
	for _, run := range runs {
		if run.State == record.Complete && run.LostNodes > 0 && !m.compares(run) {
			lost++
		}
	}
	if lost == 0 {
		return nil
	}
	return NewCaveat(warning.RunsLostNodes.New(warning.Count("runs", lost, "run")))
}

// WarnMemoryKills names each store and limit at which a node ran out of memory, the highest limit first.
func WarnMemoryKills(runs []*ComparedRun) []Caveat {
	if !slices.ContainsFunc(runs, (*ComparedRun).RanOutOfMemory) {
		return nil
	}
	var kills []mention
	for _, store := range selection.GroupBy(runs, "store") {
		var limits []string
		for _, g := range slices.Backward(selection.GroupBy(store.Rows, dimension.NodeMemory.Key)) {
			survived := moreslices.Filter(g.Rows, func(r *ComparedRun) bool { return !r.RanOutOfMemory() })
			killed := len(g.Rows) - len(survived)
			if killed > 0 {
				limits = append(limits, fmt.Sprintf("%s (%d of %s)", g.Values[0], killed, format.Count(len(g.Rows), "run")))
			}
		}
		if limits != nil {
			kills = append(kills, mentionStore(storename.Of(runs), store.Values[0]).before(" at "+finding.List(limits)))
		}
	}
	return NewCaveat(warning.RunsOutOfMemory.New(joinMentions(kills, "; ").as("kills")))
}

// MemoryKills returns the message of WarnMemoryKills for the selected runs, or "".
func (c *Comparison) MemoryKills() string {
	return strings.Join(CaveatMessages(WarnMemoryKills(c.SelectedRuns)), "")
}
