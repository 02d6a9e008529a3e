package history_test

import (
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// result is an invented experiment.
type result struct {
	*history.Measurement
	runs map[place][]float64 // relative to their average
}

type place struct {
	side, operation, metric string
	threads                 int
}

// measuredRun holds the selection keys of an invented run.
type measuredRun map[string]string

func (r measuredRun) Value(key string) string { return r[key] }
func (measuredRun) Given() selection.Given    { return selection.Given{} }

func tablesOf(results []result) history.Tables {
	var all []*history.Measurement
	for _, r := range results {
		all = append(all, r.Measurement)
	}
	return history.TablesOf(all)
}

// analyze lists the changes in the writes of some results, and gives them to the tables of the newest 100, as package results does.
func analyze(results []result) (*history.History, history.Tables) {
	for _, r := range results {
		r.Cases = slices.DeleteFunc(r.Cases, func(c history.Case) bool { return c.Name != "writes" })
	}
	h := historyOf(results)
	tables := tablesOf(results[max(0, len(results)-100):])
	tables.Describe(h)
	return h, tables
}

// historyOf lists the changes of some results. One run stands for all runs of a side in a setup.
func historyOf(results []result) *history.History {
	var setups []*history.SetupRuns
	resultOf := []result{{}} // by run
	for _, r := range results {
		ids := map[place]int64{}
		r.Runs = nil
		for _, c := range r.Cases {
			for i := range c.Values {
				v := &c.Values[i]
				at := place{side: v.Side, threads: c.Threads}
				if ids[at] == 0 {
					ids[at] = int64(len(resultOf))
					resultOf = append(resultOf, r)
					r.Runs = append(r.Runs, ids[at])
					setups = append(setups, r.setupOf(v.Subject, c.Threads, ids[at]))
				}
				v.RunID = ids[at]
			}
		}
	}
	h := &history.History{From: results[0].Started, Until: results[len(results)-1].Started, Margin: stats.DefaultMargin}
	h.Series = history.SeriesOf(setups, false)
	for _, s := range h.Series {
		var own []result
		for _, p := range s.Points {
			own = append(own, resultOf[p.Runs[0].ID])
		}
		for _, name := range []string{"throughput", "p99"} {
			addLine(s, own, name, history.Part{Phase: "writes", Op: "put"})
			addLine(s, own, name, history.Part{Phase: "reads", Op: "get"})
		}
	}
	h.IgnoreInvalid()
	h.Analyze()
	return h
}

func (r result) setupOf(s history.Subject, threads int, id int64) *history.SetupRuns {
	keys := measuredRun{"store": s.Store, "nodes": "3", "threads": strconv.Itoa(threads)}
	maps.Copy(keys, s.Conditions)
	run := history.KeyedRun{
		Row: keys,
		Run: &record.Run{ID: id, Experiment: r.Experiment, Store: s.Store, StoreVersion: s.Version, Nodes: 3, Threads: threads},
	}
	host := history.HostOf(record.Environment{CPU: "model " + s.Conditions[history.MachineKey], Cores: 2})
	return &history.SetupRuns{KeyedRun: run, Runs: []history.KeyedRun{run}, Time: r.Started, Host: host}
}

// addLine adds nothing if the results, which are those of the series' points, lack the metric or the part.
func addLine(s *history.Series, results []result, name string, part history.Part) {
	m := metric.Of(name)
	l := &history.Line{Series: s, Primary: true, Part: part, Metric: history.Scale{Name: m.Name, Unit: m.Unit, Better: m.Better}}
	for _, r := range results {
		values := r.Case(history.Setup{Nodes: 3, Threads: s.Threads}, history.Operation{Phase: part.Phase}).Values
		i := slices.IndexFunc(values, func(v history.Value) bool { return v.Side == s.Store })
		switch {
		case i < 0, name == "p99" && values[i].P99.N == 0:
			return
		case name == "p99":
			l.Values = append(l.Values, values[i].P99.Value)
		default:
			l.Values = append(l.Values, values[i].Estimate.Value)
		}
	}
	l.Measured = l.Values
	l.WhyInvalid = func(point int) string { return results[point].Invalid }
	l.Runs = func(point int) (runs []float64) {
		for _, factor := range results[point].runs[place{s.Store, part.Phase, name, s.Threads}] {
			runs = append(runs, factor*l.Values[point])
		}
		return runs
	}
	s.Lines = append(s.Lines, l)
}

// controlledShifts returns the listed shifts that the test against controls found.
func controlledShifts(h *history.History) (shifts []*history.Shift) {
	for _, c := range h.Changes {
		for _, s := range c.Shifts {
			if s.IsControlled() {
				shifts = append(shifts, s)
			}
		}
	}
	return shifts
}
