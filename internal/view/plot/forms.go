package plot

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file describes the kinds that the builder draws.

// answersForm has bars of a workload's primary metrics. The brief chart has the main setup, also with shared connections.
func answersForm(w *concluded.Workload, o Options) (form, error) {
	if o.Metric == "" && !o.Published && !o.inDeck && isBeforeAndAfter(w) {
		change, err := beforeAndAfterForm(w, o)
		if change.mark != nil || err != nil {
			return change, err
		}
	}
	f := form{brief: withMainSetup(w), metrics: primaryMetrics(w, o), mark: (*builder).bars, ranks: primaryOf(w)}
	sharing := w.Summary.Findings.BySetup.Sharing
	switch {
	case sharing != nil && len(sharing.Cases()) > 0:
		f.brief = withMainSetup(w, dimension.SharingKey)
		f.notes = []string{asSentence(format.If(o.Brief, sharing.StateLibraries()))}
	case OfComparisonSuite(w) && setupsOf(w) == nil:
		f.brief = w
	}
	if o.Brief && !hasFiniteValue(f.brief, f.metrics) { // every run has a throughput
		f.metrics = appendOnce(f.metrics, workload.FigureThroughput)
	}
	f.rows = func(shown *concluded.Workload) setupRows {
		const barsOnPage = 15
		rows := setupRowsOf(shown)
		if len(rows.names)*len(rows.stores) > barsOnPage { // the first part has the main setup
			return rows.startingWith(f.brief.Series)
		}
		return rows
	}
	if o.Published {
		f.extra = (*builder).addPublished
	}
	requested, err := requestedMetrics(w, o.Metric)
	isPrimary := func(of workload.MetricName) bool { return comparison.MetricOf(of).Name == w.Primary().Name }
	f.questions = []string{format.If(requested == nil || slices.ContainsFunc(requested, isPrimary), w.Answers.Question), askOfStores(w)}
	return f, err
}

func primaryOf(w *concluded.Workload) []workload.MetricName {
	return []workload.MetricName{workload.MetricName(w.Primary().Name)}
}

// askOfStores returns the title of bars that answer no question of the workload. It names the stores and the workload, as far as they fit.
func askOfStores(w *concluded.Workload) string {
	stores := w.Names.Each(w.Names.Sorted(selection.ValuesOf(w.Runs, "store")))
	named := "How do " + finding.List(stores) + " compare"
	counted := "How do " + format.Count(len(stores), "store") + " compare"
	if len(stores) == 1 {
		named = "How does " + stores[0] + " perform"
		counted = "How does the store perform"
	}
	return slide.Title(named+" in the "+w.Name+" workload?", named+" in "+w.Name+"?", counted+" in "+w.Name+"?", named+"?", counted+"?")
}

// boxplotForm has the repeats of each series in the workload's primary metrics, or in throughput per thread and p99 latency.
func boxplotForm(w *concluded.Workload, _ Options) (form, error) {
	f := form{metrics: primaryMetrics(w, Options{}), mark: (*builder).boxes, subtitle: "each dot is one run, and the number is their median"}
	if onlyPerThread(w) {
		f.metrics = []workload.MetricName{workload.FigurePerThread, workload.FigureP99}
	}
	return f, nil
}

// alongForm has a line of the primary metric for each store and setting, over the values of a key.
func alongForm(w *concluded.Workload, key string) form {
	f := form{axis: key, metrics: primaryOf(w), compared: "values", mark: (*builder).lines, ranks: primaryOf(w)}
	if key == "threads" || key == "nodes" {
		f.compared = strings.TrimSuffix(key, "s") + " counts"
	}
	return f
}

const threadsQuestion = "What do more threads change?"

func threadsForm(w *concluded.Workload, _ Options) (form, error) {
	f := alongForm(w, "threads")
	f.full = underLowest(w)
	if setupsOf(w) == nil {
		f.metrics = []workload.MetricName{workload.FigureThroughput}
	}
	return f, nil
}

// ErrOneNumber marks errors for runs that all have the same value on the chart's x axis.
var ErrOneNumber = errors.New("one number")

// replicationForm has bars for each cluster size. On shared cores, the busiest node's CPU time leads, because throughput
// would mostly show how the cores were divided. The median latency of writes follows, because a cost omits all waiting.
func replicationForm(w *concluded.Workload, o Options) (form, error) {
	if !selection.Differs(w.Runs, "nodes") {
		return form{}, usererr.With(usererr.RunNodeCounts,
			usererr.Errorf(ErrOneNumber, "all selected runs have %s, but this chart needs several cluster sizes", format.Count(w.Runs[0].Nodes, "node")))
	}
	f := alongForm(w, "nodes")
	f.full = underLowest(w)
	f.mark = (*builder).bars
	f.ranks = nil
	if o.Metric != "" {
		return f, nil
	}
	if targeted := targetedMetrics(w); len(targeted) > 0 && !o.Brief { // no cost shows who meets a target
		f.metrics = targeted
		return f, nil
	}
	if leadsWithCost(w) {
		f.metrics = []workload.MetricName{metric.NodeCPU}
		f.mark = (*builder).costBars
		f.notes = append(f.notes, "CPU time is a cost, and predicts no throughput.")
	}
	if o.Brief && setupsOf(w) != nil {
		f.extra = (*builder).addLoneWrites
		return f, nil
	}
	leading := f.metrics[0]
	f.metrics = appendOnce(f.metrics, workload.FigureP50)
	f.parts = func(of workload.MetricName) []comparison.Part {
		if of == leading {
			return partsOf(w, of)
		}
		parts := w.Answering()
		isWriting := func(p comparison.Part) bool { return finding.AccessOf(p.Op) == finding.Writes }
		write := max(slices.IndexFunc(parts, isWriting), 0) // without a write, the first part stands in
		return parts[write:min(write+1, len(parts))]
	}
	return f, nil
}

// leadsWithCost reports whether the nodes shared their cores, and their CPU time is known.
func leadsWithCost(w *concluded.Workload) bool {
	found := w.Summary.Findings
	if setupsOf(w) != nil {
		return found.BySetup.Replication != nil && found.BySetup.Replication.ByCost
	}
	lacksCost := func(s *comparison.Series) bool {
		return !slices.ContainsFunc(partsOf(w, metric.NodeCPU), func(p comparison.Part) bool { return s.Answer(metric.NodeCPU, p).N > 0 })
	}
	return found.SharedCores > 0 && len(w.Faults) == 0 && !slices.ContainsFunc(withMainSetup(w, "nodes").Series, lacksCost)
}

// costBars draws bars with short headings for the CPU time, which the subtitle explains.
func (b *builder) costBars() {
	b.bars()
	singular := map[string]string{finding.Writes: finding.AWrite, finding.Reads: finding.ARead}
	for i, v := range b.results {
		if v.figure == metric.NodeCPU {
			name := summary.RowName(b.workload.Workload, b.workload.SoleOperationIn(v.part.Phase))
			b.f.Panels[i].Title = "CPU time per " + cmp.Or(singular[name], name, "operation in phase "+v.part.Phase)
			b.f.Panels[i].YLabel = ""
		}
	}
}

// addLoneWrites adds the latency of one thread's writes from the table of cluster sizes, if that has it.
func (b *builder) addLoneWrites() error {
	setups := b.workload.Summary.Findings.BySetup
	sizes := cmp.Or(setups.Replication, &finding.Replication{})
	i := slices.IndexFunc(sizes.Results, func(r finding.SizeResults) bool { return r.OneThread })
	if i < 0 {
		return nil
	}
	bars := chart.Bars{Ranges: true}
	for _, s := range b.table.stores {
		bars.Estimates = append(bars.Estimates, sizes.Results[i].Values[slices.Index(setups.Stores, s.Store)])
	}
	panel := chart.Panel{Title: format.Capitalize(sizes.Results[i].Name()), Y: chart.Scale{Unit: chart.Time}, Marks: []chart.Mark{bars}}
	panel.Groups = moreslices.Map(sizes.Nodes, finding.Nodes.Name)
	b.f.Panels = append(b.f.Panels, panel)
	return nil
}

// sweepForm has the primary metrics over a parameter, an emulated latency, the thread count, the node count or an option.
func sweepForm(w *concluded.Workload, o Options) (form, error) {
	varied := w.Summary.Findings.Variation
	if o.ofSettings() && (varied != nil || len(sweptSettings(w.Runs)) > 0) {
		return settingsForm(w, o), nil
	}
	key, err := swept(w.Runs, o.axis())
	if err != nil {
		return form{}, err
	}
	f := alongForm(w, key)
	f.metrics = sweptMetrics(w)
	usual := []workload.MetricName{workload.FigureThroughput, workload.FigureP50, workload.FigureP99}
	if slices.Equal(f.metrics, usual) && !needsMedian(w, w.Answering()) {
		f.metrics = []workload.MetricName{workload.FigureThroughput, workload.FigureP99}
	}
	if o.Brief && f.ranks[0].OfLatency() { // a hollow point shows a missed rate
		f.metrics = slices.DeleteFunc(f.metrics, isThroughput)
	}
	if varied != nil && slices.Equal(varied.Keys, []string{key}) {
		f.brief = withVariants(w, varied)
	}
	f.questions = []string{
		format.If(key == declaredAxis(w) && o.Metric == "", w.Answers.Question),
		format.If(key == "threads", threadsQuestion),
		askOfSettings([]string{key}),
	}
	return f, nil
}

// settingsForm has a bar for each store and each value of the varied settings, which need not have a scale.
func settingsForm(w *concluded.Workload, o Options) form {
	f := form{metrics: []workload.MetricName{leadingMetric(w, o)}, compared: "values", mark: (*builder).bars}
	keys := sweptSettings(w.Runs)
	f.brief = withMainSetup(w, keys...)
	if varied := w.Summary.Findings.Variation; varied != nil {
		keys = varied.Keys
		f.brief = withVariants(w, varied)
	}
	f.questions = []string{askOfSettings(keys)}
	f.subtitle = format.If(o.Metric == "" && definitionOf(w, f.metrics[0]).Better == metric.Lower, "shorter is better")
	return f
}

func askOfSettings(keys []string) string {
	if len(keys) == 1 {
		return "What does " + keyPhrase(keys[0]) + " change?"
	}
	return "What do the settings " + finding.List(moreslices.Map(keys, selection.Short)) + " change?"
}

// tradeoffForm has latency against throughput, with a point for each thread count or value of a parameter.
func tradeoffForm(w *concluded.Workload, o Options) (form, error) {
	key, err := swept(w.Runs, o.Over)
	if errors.Is(err, ErrNothingSwept) || err == nil && o.Over == "" && key == "nodes" {
		key = "threads" // one point per series
	} else if err != nil {
		return form{}, err
	}
	requested, err := requestedMetrics(w, o.Metric)
	if slices.ContainsFunc(requested, func(of workload.MetricName) bool { return !of.OfLatency() }) {
		return form{}, fmt.Errorf("a tradeoff shows only latencies, such as p99: plot a sweep for %s", o.Metric)
	}
	f := alongForm(w, key)
	f.metrics = lineLatencies(w, w.Parts)
	f.parts = everyPart(w.Parts)
	f.mark = (*builder).points
	f.ranks = nil
	f.subtitle = "lower right is better"
	return f, err
}

func everyPart(parts []comparison.Part) func(workload.MetricName) []comparison.Part {
	return func(workload.MetricName) []comparison.Part { return parts }
}

// percentiles are the places of a latency chart.
var percentiles = []workload.MetricName{workload.FigureP50, workload.FigureP90, workload.FigureP99, workload.FigureP999, workload.FigureMax}

// percentilesForm has all percentiles of some operations, and ranks the stores by their p99, or else by their p50.
func percentilesForm(w *concluded.Workload, parts []comparison.Part, mark func(*builder)) form {
	f := form{metrics: percentiles, parts: everyPart(parts), whole: true, mark: mark, ranks: []workload.MetricName{workload.FigureP99, workload.FigureP50}}
	var nouns []string
	for _, p := range parts {
		nouns = appendOnce(nouns, cmp.Or(metric.OpPlural(p.Op), finding.AccessOf(p.Op), p.Op))
	}
	f.questions = []string{format.If(nouns != nil, "What is the latency of "+finding.List(nouns)+"?")}
	if len(w.Summary.Findings.BySetup.Stores) > 1 && w.Primary().Definition().Additive && !condition.HasImports(w.Runs) {
		f.notes = []string{"Each store ran at its own throughput."}
	}
	return f
}

// latencyForm has bars for one setup if they fit, and lines against the thread count for a matrix. Other setups have lines through their percentiles.
func latencyForm(w *concluded.Workload, o Options) (form, error) {
	parts := w.Parts
	if o.Brief && !o.Floor {
		parts = withAllOperations(w).Answering()
	}
	f := percentilesForm(w, parts, (*builder).percentileLines)
	switch {
	case o.Floor && o.Metric != "":
		return f, usererr.Errorf(ErrFloor, "the fsync time is drawn only with all percentiles, and not with chosen metrics")
	case o.Floor:
		f.extra = (*builder).addFloor
	case !o.Brief && isMatrix(w):
		f.axis = "threads"
		f.brief = withMainSetup(w)
		f.full = underLowest(w)
		f.metrics = lineLatencies(w, w.Answering())
		f.parts = nil
		f.mark = (*builder).lines
	case o.Metric != "":
		f.parts = nil
		f.mark = (*builder).bars
	case o.Brief:
		f.metrics = []workload.MetricName{workload.FigureP50, workload.FigureP99}
		f.mark = (*builder).percentileBars
	case len(setupRowsOf(w).names) == 1:
		f.mark = (*builder).percentileBars
		f.compact = (*builder).percentileLines
	}
	return f, nil
}

// hardwareForm has the main setup under each emulated latency, as lines or, in the brief chart, as bars with their leads.
func hardwareForm(w *concluded.Workload, o Options) (form, error) {
	axes, setups := w.Summary.OverHardware()
	if setups == nil {
		return form{}, usererr.Errorf(ErrBrief, "this chart needs several stores under several emulated latencies")
	}
	_, err := oneMetric(w, o.Metric)
	main := withSetups(w, setups)
	f := form{brief: main, full: main, metrics: primaryOf(w), mark: (*builder).bars, ranks: primaryOf(w)}
	f.questions = []string{format.If(o.Metric == "", w.Answers.Question)}
	f.rows = func(*concluded.Workload) setupRows { return hardwareRows(main, axes, setups) }
	if !o.Brief {
		f.mark = func(b *builder) { b.hardwareLines(axes, setups) }
	}
	return f, err
}
