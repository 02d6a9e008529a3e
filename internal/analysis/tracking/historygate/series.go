package historygate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// analyze divides the workloads' results into series and lines, and lets package history find their changes.
func (h *History) analyze(loads []*comparison.Workload, margin float64) {
	h.Margin = cmp.Or(margin, stats.DefaultMargin)
	h.Series = []*history.Series{}
	h.lines = map[*history.Series][]*MeasuredLine{}
	for _, r := range h.selected {
		if r.ComparedIn == nil {
			h.Omitted++
		}
		if r.Verified == record.Violated {
			h.Violated = append(h.Violated, history.KeyedRun{Row: r, Run: r.Run})
		}
	}
	gated := slices.ContainsFunc(loads, func(w *comparison.Workload) bool { return w.InHistoryGate })
	for len(loads) > 0 { // the versions of a workload are adjacent
		n := 1
		for n < len(loads) && loads[n].Name == loads[0].Name {
			n++
		}
		h.addSeries(loads[:n])
		loads = loads[n:]
	}
	if !gated {
		h.IgnoreInvalid()
	}
	h.SearchOnly = h.SearchOnly || gated
	h.Analyze()
	h.placeAcceptances()
	h.OverTime.Describe(&h.History)
}

func (h *History) addSeries(loads []*comparison.Workload) {
	series := history.SeriesOf(historySetupsOf(loads), slices.ContainsFunc(loads, (*comparison.Workload).Grouped))
	history.FindBaselines(series)
	h.addLines(series, loads)
	h.followRatios(series)
	h.Series = append(h.Series, series...)
}

// historySetupsOf groups the runs of workloads into setups, in time order.
func historySetupsOf(loads []*comparison.Workload) (all []*history.SetupRuns) {
	type occasion struct{ experiment, started int64 }
	type deployed struct {
		occasion
		workload                        *comparison.Workload
		store, version, plugin, release string
		nodes, threads, generators      int
		machine                         int64
		filesystem                      string
		setup                           *driver.Setup
		guarantees                      *driver.Guarantees
	}
	occasionOf := func(r *record.Run) occasion {
		if r.Origin != nil {
			return occasion{started: r.StartedAt.UnixMilli()}
		}
		return occasion{experiment: r.Experiment}
	}
	began, known := map[occasion]time.Time{}, map[deployed][]*history.SetupRuns{}
	for _, w := range loads {
		ref := w.Ref()
		for _, r := range w.Runs {
			id := deployed{
				occasionOf(r.Run), w, r.Store, r.StoreVersion, r.PluginSHA256, r.PluginVersion,
				r.Nodes, r.Threads, r.Generators, r.Machine, r.Filesystem, r.Setup, r.Guarantees,
			}
			run, similar := r.InHistory(), known[id]
			if i := slices.IndexFunc(similar, func(s *history.SetupRuns) bool {
				return maps.Equal(s.Labels, r.Labels) && maps.Equal(s.Params, r.Params)
			}); i >= 0 {
				similar[i].Runs = append(similar[i].Runs, run)
				continue
			}
			all = append(all, &history.SetupRuns{KeyedRun: run, Runs: []history.KeyedRun{run}, WorkloadRef: ref, Host: r.Host})
			known[id] = append(similar, all[len(all)-1])
			if first, seen := began[id.occasion]; !seen || r.StartedAt.Before(first) {
				began[id.occasion] = r.StartedAt
			}
		}
	}
	for _, s := range all {
		s.Time = began[occasionOf(s.Run)]
	}
	slices.SortStableFunc(all, history.CompareTimes)
	return all
}
