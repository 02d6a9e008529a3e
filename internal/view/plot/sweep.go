package plot

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// sweep plots a workload's primary metrics against a swept key: a workload parameter, the
// round-trip time between nodes, the thread count, the node count or a driver option. A per-phase metric
// gets a panel for each phase. Percentiles get a panel for each operation, because the
// percentiles of different operations cannot be combined.
//
// [Options.Over] names the key. If it is empty, exactly one of these keys other than the
// node count must vary. The node count is used only if none of the others varies.
func sweep(b *briefing, f *chart.Figure) error {
	v := b.l.Summary.Findings.Variation
	if b.o.ofSettings() && v != nil {
		b.drawSettings(f, v)
		return nil
	}
	if b.o.inDeck {
		return usererr.Errorf(ErrBrief, "this slide needs a store with several values of a setting or parameter, and no faults or client groups")
	}
	settings := sweptSettings(b.l.Runs)
	if len(settings) > 0 && b.o.ofSettings() {
		b.drawOptions(f, settings)
		return nil
	}
	key, err := swept(b.l.Runs, b.o.axis())
	if err != nil {
		return err
	}
	b.question = askOfSettings([]string{key})
	main := withMainSetup(b.l, key)
	var scaling finding.Scaling
	if key == "threads" {
		b.question = threadsQuestion
		scaling, err = b.along(&chart.Figure{}, finding.Threads) // a sweep omits fewer setups
	} else if v != nil && slices.Equal(v.Keys, []string{key}) {
		main = b.withVariants(v)
	}
	b.chooseLines(f, main, b.l, key)
	if key == "threads" {
		b.claimThreads(scaling)
	} else if len(b.Stores) > 1 {
		b.ranksStores = true
		b.claimsOfAll = []string{titleOfSweep(b.Titles, b.shown, b.drawnSetups(), key)}
	}
	over := b.linesOver(f, key)
	figures := b.metrics(sweptMetrics(b.l)...)
	usual := []workload.Figure{workload.FigureThroughput, workload.FigureP50, workload.FigureP99}
	if len(b.requested) == 0 && slices.Equal(figures, usual) && !b.needsMedian(workload.FigureP99, b.l.Answering()) {
		figures = []workload.Figure{workload.FigureThroughput, workload.FigureP99}
	}
	if b.o.Brief && len(b.requested) == 0 && b.primary.OfLatency() { // a hollow point shows a missed rate
		figures = slices.DeleteFunc(figures, isThroughput)
	}
	if key == declaredAxis(b.l) && slices.Contains(figures, b.about) {
		b.question = cmp.Or(b.l.Answers.Question, b.question)
	}
	for _, of := range figures {
		b.addLines(f, over, of, b.split(of))
	}
	b.explain(f, figures, withAllOperations(b.l).Answering())
	b.noteSharedCores(f)
	return err
}

// sweptMetrics returns the primary metric and the other `answers`, with the latencies together.
// If the only one is throughput per thread, it returns total throughput and p99 latency, which are more informative.
func sweptMetrics(l *conclusion.Workload) (figures []workload.Figure) {
	if onlyPerThread(l) {
		return []workload.Figure{workload.FigureThroughput, workload.FigureP99}
	}
	var latencies []workload.Figure
	panels := 0
	for _, of := range answersOf(l) {
		switch {
		case groupOf(of) == metric.Arrivals:
			continue // the offered rate is configured, not measured
		case of.OfLatency():
			latencies = append(latencies, of)
		default:
			figures = append(figures, of)
		}
		panels += len(partsOf(l, of))
	}
	if panels > mostPanels {
		latencies = keyLatencies(latencies)
	}
	primary := l.PrimaryFigure()
	all := slices.Concat(figures, latencies)
	if primary.OfLatency() {
		all = slices.Concat(latencies, figures)
	}
	return slices.Insert(slices.DeleteFunc(all, func(of workload.Figure) bool { return of == primary }), 0, primary)
}

// mostPanels is the maximum number of panels in a row.
const mostPanels = 4

// keyLatencies picks the most informative latency metrics: p50 and p99, or else the first in
// the list.
func keyLatencies(latencies []workload.Figure) []workload.Figure {
	chosen := slices.DeleteFunc(slices.Clone(latencies), func(f workload.Figure) bool { return f != workload.FigureP50 && f != workload.FigureP99 })
	if len(chosen) == 0 {
		return latencies[:min(len(latencies), 1)]
	}
	return chosen
}

// swept returns the key for a sweep's x axis.
func swept(runs []*comparison.Run, over string) (string, error) {
	keys := []string{"threads"} // all keys that can be swept
	for _, key := range selection.KeysOf(runs) {
		if strings.HasPrefix(key, selection.ParamPrefix) {
			keys = append(keys, key)
		}
	}
	vary := func(key string) bool { return selection.Differs(runs, key) }
	for _, key := range dimension.AxisKeys() {
		if vary(key) {
			keys = append(keys, key)
		}
	}
	varying := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !isSwept(runs, key) })
	if len(varying) == 0 && vary("nodes") {
		varying = []string{"nodes"}
	}
	keys = append(keys, "nodes")
	settings := sweptSettings(runs)
	keys = append(keys, settings...)
	switch {
	case over == "" && len(varying) == 0 && len(settings) > 0:
		return "", usererr.WithValue(usererr.ChooseOver, settings[0],
			usererr.Errorf(ErrNothingSwept, "the selected runs differ in no parameter, only in %s", nameAll(settings)))
	case over == "" && len(varying) == 0:
		return "", usererr.With(usererr.RunSweep,
			usererr.Errorf(ErrNothingSwept, "nothing was swept: the selected runs all have the same parameters, threads and nodes"))
	case over == "" && len(varying) > 1:
		return "", usererr.WithValue(usererr.ChooseOver, nameOf(varying[0]),
			usererr.Errorf(ErrManySwept, "the selected runs differ in %s, but the chart can be drawn over only one of them",
				nameAll(varying)))
	case over == "":
		return varying[0], nil
	}
	i := slices.IndexFunc(keys, func(key string) bool { return over == key || over == nameOf(key) })
	if i < 0 { // the name as --option takes it, or without a prefix
		i = slices.IndexFunc(keys, func(key string) bool {
			return over == selection.Short(key) || slices.ContainsFunc(runs, func(r *comparison.Run) bool { return over == r.Store+"."+selection.Short(key) })
		})
	}
	if i < 0 && isSetting(over) && slices.Contains(selection.KeysOf(runs), over) {
		keys, i = append(keys, over), len(keys)
	}
	if i < 0 {
		return "", usererr.With(usererr.ChangeOver,
			usererr.Errorf(ErrOver, "cannot plot over %s: the selected runs have no such parameter, only %s", over, nameAll(keys)))
	}
	lacking := slices.IndexFunc(runs, func(r *comparison.Run) bool { return r.Origin == nil && r.Value(keys[i]) == "" })
	if lacking >= 0 && isSetting(keys[i]) {
		return "", usererr.Errorf(ErrOver, "cannot plot over %s: run %d of %s has no value for it; "+
			"select only the runs that have one, as in 'NOT %s:\"\"'",
			over, runs[lacking].ID, runs[lacking].Store, keys[i])
	}
	if !vary(keys[i]) {
		return "", usererr.With(usererr.ChangeOver,
			usererr.Errorf(ErrOver, "cannot plot over %s: it is %s in all selected runs, and a sweep needs at least two values", over, runs[0].Value(keys[i])))
	}
	return keys[i], nil
}

// sweptSettings returns the options and environment variables that differ between the runs of
// one store. They are series of a chart unless the user asks to plot over them.
func sweptSettings(runs []*comparison.Run) []string {
	stores := selection.GroupBy(runs, "store")
	return slices.DeleteFunc(selection.KeysOf(runs), func(key string) bool {
		return !isSetting(key) || !slices.ContainsFunc(stores, func(store selection.Group[*comparison.Run]) bool { return selection.Differs(store.Rows, key) })
	})
}

func isSetting(key string) bool {
	return strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

// isSwept reports whether the runs were configured to differ in a key. With client groups,
// the thread count never counts as swept, because it is derived from the parameters.
func isSwept(runs []*comparison.Run, key string) bool {
	return selection.Differs(runs, key) && (key != "threads" || !slices.ContainsFunc(runs, (*comparison.Run).Grouped))
}

// The errors of a sweep.
var (
	ErrNothingSwept = errors.New("nothing swept") // the selected runs do not differ
	ErrManySwept    = errors.New("several swept parameters")
	ErrOver         = errors.New("sweep over") // the requested key is unknown or does not vary
)

// nameOf returns a key's display name. A parameter's prefix is dropped, unless the name
// could then be mistaken for another key.
func nameOf(key string) string {
	name := strings.TrimPrefix(key, selection.ParamPrefix)
	if name == "threads" || name == "nodes" {
		return key
	}
	return name
}

func nameAll(keys []string) string {
	return strings.Join(document.Map(keys, nameOf), ", ")
}
