package comparison

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// steadySource is a Source that knows which runs were not measured at steady state.
type steadySource interface {
	Unsettled(ctx context.Context, ids ...int64) (map[int64]bool, error)
}

// ReadUnsettled reads which runs were not measured at steady state, if the source knows that.
func (m *Measured) ReadUnsettled(ctx context.Context, from Source, ids []int64) (err error) {
	if s, ok := from.(steadySource); ok {
		m.Unsettled, err = s.Unsettled(ctx, ids...)
	}
	return err
}

// warmUp returns the run's value of history.WarmUpKey.
func (r *ComparedRun) warmUp() string {
	switch {
	case r.Origin != nil:
		return ""
	case r.WarmCluster && r.DefaultWarmUp:
		return "one at full speed on the measured sessions"
	case r.WarmCluster:
		return "one of the whole cluster"
	case r.ShortWarmUp:
		return "a short one"
	}
	return "the workload's own"
}

// CountUnsettled counts the runs that were not measured at steady state.
func CountUnsettled(runs []*ComparedRun) (n int) {
	for _, r := range runs {
		if r.Unsettled {
			n++
		}
	}
	return n
}

// StillImproves reports whether a side's phase had no steady state, although benchctl chose its warm-up. One run shows that if a
// longer warm-up did not help. Otherwise it takes half of them, because the noise of a machine can deceive a single check.
func StillImproves(rows []*Row) bool {
	improving := 0
	for _, r := range rows {
		i := slices.IndexFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.StillImproving.Code && w.Phase == r.Phase })
		if i < 0 {
			continue
		}
		switch r.WarningDetails[i].Strings["after"] {
		case warning.AfterLongerWarmUp:
			return true
		case warning.AfterDefaultWarmUp:
			improving++
		}
	}
	return improving > 0 && 2*improving >= len(rows)
}

// laterRise says in how many runs throughput rose while it was measured. Their warm-ups may have
// been announced as steady.
func laterRise(runs []*ComparedRun) string {
	n := 0
	for _, r := range runs {
		if warning.ThroughputRising.IsIn(r.Run) {
			n++
		}
	}
	if n > 0 {
		return ": throughput rose after the warm-up in " + format.Integer(n)
	}
	return ""
}

// unsettled warns of each series in which some runs had not reached steady state.
func unsettled(w *Workload) []Caveat {
	if CountUnsettled(w.Runs) == 0 {
		return nil
	}
	var series []mention
	var affects []Affected
	for _, g := range selection.GroupBy(w.Runs, w.Keys...) {
		if n := CountUnsettled(g.Rows); n > 0 {
			own := mention{selection.Name(w.Keys, g.Values), Label(w.Names, w.Keys, g.Values)}
			series = append(series, own.before(fmt.Sprintf(" (%s of %s%s)", format.Integer(n), format.Count(len(g.Rows), "run"), laterRise(g.Rows))))
			affects = append(affects, Affected{Series: own.name})
		}
	}
	return NewCaveat(warning.NotSteady.New(joinFewMentions(series).as("series")), affects...)
}

// warnCold warns of each JIT-compiled store that was measured cold in an experiment of its own. Its runs have
// no such warning, because nothing was compared with them then.
func warnCold(w *Workload) (caveats []Caveat) {
	if w.Definition == nil || !selection.Varies(w.Runs, "store") {
		return nil
	}
	alone := map[int64]bool{}
	for _, g := range selection.GroupBy(w.Runs, "experiment") {
		alone[g.Rows[0].Experiment] = !selection.Varies(g.Rows, "store")
	}
	unwarned := func(r *Row) bool {
		return alone[r.Experiment] && r.Warned(warning.ColdStore.Code).Code == ""
	}
	for _, store := range selection.GroupBy(OnePerConfiguration(w.Runs), "store") {
		var affects []Affected
		var least driver.WarmUp
		for _, s := range w.Series {
			i := slices.IndexFunc(s.Rows, unwarned)
			if s.Store == store.Values[0] && i >= 0 && w.wasCold(s.Rows[i].ComparedRun) {
				affects = append(affects, Affected{Series: s.Name})
				least = published.MinWarmUp(s.Rows[i].Run, s.Rows[i].Setup)
			}
		}
		if affects != nil {
			caveats = append(caveats, NewCaveat(WithNames(experiment.ColdStartWarning(store.Values[0], least), w.Names), affects...)...)
		}
	}
	return caveats
}

// wasCold reports whether a run had less warm-up than its driver asks for. An automatic warm-up reports that itself.
func (w *Workload) wasCold(r *ComparedRun) bool {
	least := published.MinWarmUp(r.Run, r.Setup)
	if least == (driver.WarmUp{}) || r.WarmCluster {
		return false
	}
	var history experiment.ColdStartHistory
	for _, earlier := range w.Runs {
		if r.Cluster == 0 || earlier.Cluster != r.Cluster || earlier.ID >= r.ID {
			continue
		}
		bound, _, err := w.Definition.Bind(earlier.Params)
		if err == nil {
			history = history.With(bound.WithMinimumWarmUp(least.Time, least.Ops))
		}
	}
	bound, _, err := w.Definition.Bind(r.Params)
	return err == nil && history.LeavesCold(bound.WithMinimumWarmUp(least.Time, least.Ops), r.Threads, least)
}
