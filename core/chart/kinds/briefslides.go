package kinds

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sharing"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// This file builds the slides on a comparison.

const storesQuestion = "How do the stores compare?"

// briefStores compares the stores in the main setup, and with shared connections.
func briefStores(b *briefing) (chart.Figure, error) {
	if len(b.Stores) < 2 {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "all compared runs are of %s, but this chart needs several stores", b.Stores[0])
	}
	summary := b.l.Summarize()
	titles := b.OfStores()
	if b.valid && finding.Of(summary).Versions != nil && b.Hardware == nil {
		titles = slices.Insert(titles, 0, strings.TrimSuffix(summary.Sentences[0], "."))
	}
	f := b.figure(storesQuestion, titles...)
	b.drawn = []finding.Setup{b.MainSetup()}
	groups := []string{""}
	if b.Sharing != nil && len(b.Sharing.Cases()) > 0 {
		b.drawn = append(b.drawn, b.Sharing.Setup)
		own := cmp.Or(phrase.If(b.Sharing.OnePerThread, "A connection for each thread"), "Separate connections")
		groups = []string{own, capital(sharing.Describe(strconv.Itoa(b.Sharing.Connections)))}
		b.closing = asSentence(b.Sharing.StateLibraries())
	}
	b.addRanked(&f, groups)
	b.claimed = b.MainSetup().Cases()
	if b.valid {
		found := finding.Of(summary)
		b.notes = append(b.notes, phrase.If(len(b.Reversals()) > 0, "The order of the stores depends on the setup or the operation."))
		f.Subtitle = found.StateConcerns()
		b.notes = append(b.notes, found.Qualifiers()...)
	}
	return f, nil
}

// addRanked adds a panel for each operation, with a group of bars and its lead for each drawn setup.
func (b *briefing) addRanked(f *chart.Figure, groups []string) {
	for _, values := range b.split(b.primary) {
		var bars chart.Bars
		for _, setup := range b.drawn {
			b.addPlace(&bars, setup, values)
			b.markUnranked(&bars, setup, values)
			bars.Leads = append(bars.Leads, b.lead(setup.Results, values, b.Metric.Better))
		}
		panel := b.panel(values)
		panel.Groups = groups
		panel.Marks = append(panel.Marks, bars)
		f.Panels = append(f.Panels, panel)
	}
}

// briefSeries draws the primary metric of each series, if the workload's answer does not compare setups.
func briefSeries(b *briefing) (chart.Figure, error) {
	f := b.figure(storesQuestion)
	f.Series = legend(b.l)
	if !selection.Varies(b.l.Runs, "store") {
		f.Title = slide.Title(finding.AskOfOneStore(b.l.Runs[0].Store)...)
	}
	constant := slices.DeleteFunc([]string{"store", "nodes", "threads"}, func(key string) bool { return selection.Varies(b.l.Runs, key) })
	for i, s := range b.l.Series {
		f.Series[i].Words = []string{condition.NameSeries(b.l, s, constant...)}
	}
	of := b.primary
	if len(b.l.Faults) > 0 && b.Metric.Actions == nil && !b.l.AboutAnomalies() {
		of = "outage"
	}
	for _, part := range partsOf(b.l, of) {
		panel, _ := bars(b.l, of, []comparison.Part{part}, nil)
		panel.Title = capital(part.Name) + ": " + quantityOf(b.l, of)
		if of == workload.FigureThroughput {
			panel.Title = capital(part.Name) + ": requests per second"
		}
		panel.Groups = []string{""}
		f.Panels = append(f.Panels, panel)
	}
	return f, nil
}

// briefHardware compares the stores in the main setup under each emulated latency.
func briefHardware(b *briefing) (chart.Figure, error) {
	if b.Hardware == nil {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "this chart needs several stores under several emulated latencies")
	}
	var groups []string
	for _, c := range b.Hardware.Conditions {
		b.drawn = append(b.drawn, c.Setup)
		groups = append(groups, capital(b.Hardware.Name(c.Latencies)))
	}
	f := b.figure("Does the hardware change the order of the stores?", b.OfHardware(b.drawn))
	b.addRanked(&f, groups)
	b.claimed = b.leads
	return f, nil
}

// briefLatency shows the median and the tail of the main setup's latency.
func briefLatency(b *briefing) (chart.Figure, error) {
	shown := []workload.Figure{workload.FigureP50, workload.FigureP99}
	b.drawn = []finding.Setup{b.MainSetup()}
	if b.Latency != nil {
		b.source.use([]finding.Setup{b.Latency.Setup}) // the ratios are those of single operations
		shown[1] = cmp.Or(workload.Figure(phrase.If(b.Latency.Metric.Name != string(shown[0]), b.Latency.Metric.Name)), shown[1])
	}
	f := b.figure("How long does a request take?", b.OfLatency())
	all := shown
	shown = slices.DeleteFunc(slices.Clone(all), b.lacks)
	if len(shown) == 0 {
		return f, errkind.Errorf(ErrBrief, "this chart needs the latency of the main setup")
	}
	if len(shown) < len(all) {
		f.Missing = append(f.Missing, "only the "+shortLabel(shown[0])+" is known")
	}
	for i, operation := range b.split(shown[0]) {
		title, _ := b.nameOperations(operation.parts)
		panel := chart.Panel{Title: title, Y: chart.Scale{Unit: chart.Time}}
		bars := chart.Bars{Leads: make([]string, len(shown))}
		for place, of := range shown {
			values := b.split(of)[i]
			panel.Groups = append(panel.Groups, shortLabel(of)+" latency")
			b.addPlace(&bars, b.MainSetup(), values)
			if b.Latency != nil && b.Latency.Metric.Name == string(of) {
				b.markUnranked(&bars, b.Latency.Setup, values)
				bars.Leads[place] = b.lead(b.Latency.Setup.Results, values, metric.Lower)
			}
			for _, limit := range placedLimits(b.l, of, values.parts) {
				if limit.places == nil {
					addTarget(&panel, placedLimit{limit.TargetLimit, []int{place}})
				}
			}
		}
		panel.Marks = append(panel.Marks, bars)
		f.Panels = append(f.Panels, panel)
	}
	b.claimed = b.leads
	f.Subtitle = "Shorter is better."
	b.notes = append(b.notes, phrase.If(len(b.Stores) > 1 && b.Metric.Additive, "Each store ran at its own throughput."))
	return f, nil
}

// lacks reports whether no drawn series has a value of a metric.
func (b *briefing) lacks(of workload.Figure) bool {
	return !slices.ContainsFunc(b.split(of), func(values panelValues) bool {
		return slices.ContainsFunc(b.seriesOf(b.drawn), func(s *comparison.Series) bool { return values.of(s).N > 0 })
	})
}

// along chooses the setups that differ from the main setup only in one count.
func (b *briefing) along(dim finding.Dimension) (finding.Scaling, error) {
	s := finding.Scaling{Dimension: dim, Setups: setupsAlong(b.Setups, dim)}
	if len(s.Setups) < 2 {
		return s, errkind.Errorf(ErrBrief, "this chart needs setups that differ from the main setup only in %s", keyPhrase(finding.MatrixKeys[dim]))
	}
	for _, found := range b.Scalings {
		if found.Dimension == dim {
			s = found
		}
	}
	b.drawn = s.Setups
	b.source.use(s.Setups)
	b.noteSameRounds(strings.TrimSuffix(finding.MatrixKeys[dim], "s") + " counts")
	return s, nil
}

// briefThreads draws a line for each store.
func briefThreads(b *briefing) (chart.Figure, error) {
	s, err := b.along(finding.Threads)
	if err != nil {
		return chart.Figure{}, err
	}
	title := b.OfThreads(s, b.withFirmLeads(setupsAlong(b.Setups, finding.Threads)))
	f := b.figure("What do more threads change?", title)
	f.XLabel = "threads"
	var counts []string
	for _, setup := range s.Setups {
		counts = append(counts, setup.Size[finding.Threads])
	}
	if f.Title == title && len(b.Stores) == 1 {
		b.gains = s.Pairs
	}
	for _, values := range b.split(b.primary) {
		var bars chart.Bars
		for _, setup := range s.Setups {
			b.addPlace(&bars, setup, values)
		}
		panel := b.panel(values)
		panel.X = axisOf(counts, "")
		if panel.X == nil {
			return f, errkind.Errorf(ErrBrief, "this chart needs the number of threads of every run")
		}
		panel.Marks = append(panel.Marks, chart.Lines{Estimates: bars.Estimates, Flags: bars.Flags})
		f.Panels = append(f.Panels, panel)
		if slices.Contains(slices.Concat(bars.Flags...), true) {
			b.notes = appendOnce(b.notes, "At a hollow point, the store fell behind the load.")
		}
	}
	b.notes = append(b.notes, phrase.If(b.valid && len(b.Rising) > 0, b.StateRising()+"."))
	return f, nil
}

// withFirmLeads removes the leads that a disturbance of their own setup could erase, so that no title claims them.
func (b *briefing) withFirmLeads(setups []finding.Setup) []finding.Setup {
	for i, setup := range setups {
		caveats := withCaveatsOf(b.l, b.seriesOf(setups[i:i+1])).Caveats
		setups[i].Results = slices.Clone(setup.Results)
		for j, r := range setup.Results {
			erases := func(c comparison.Caveat) bool {
				return warning.Threatens(c.Warning, leadOfCases([]finding.Case{*r.Case})) && !warning.Threatens(c.Warning, math.Inf(1))
			}
			if r.Case != nil && slices.ContainsFunc(caveats, erases) {
				setups[i].Results[j].Case = nil
			}
		}
	}
	return setups
}

// briefNodes draws each store's results on every cluster size. On shared cores, these are costs.
func briefNodes(b *briefing) (chart.Figure, error) {
	s, err := b.along(finding.Nodes)
	if err != nil {
		return chart.Figure{}, err
	}
	r := b.Replication
	byCost := r != nil && r.ByCost
	title := b.OfNodes(s)
	if byCost {
		title = r.Title()
	}
	f := b.figure(finding.ReplicationQuestion, title)
	f.Brief.BySeries = true
	if byCost {
		f.Subtitle = "The busiest node's CPU time for each operation of the cluster. Shorter is better."
		b.notes = append(b.notes, r.Explanation()+".")
	} else {
		b.addSizes(&f, s)
	}
	if !byCost && f.Title == title {
		b.gains = slices.DeleteFunc(slices.Clone(s.Pairs), func(p finding.Pair) bool { return !p.Ratio.Behind() })
	}
	if r == nil {
		return f, nil
	}
	var costs []chart.Panel
	var latency []chart.Panel
	for _, result := range r.Results {
		panel := chart.Panel{Y: chart.Scale{Unit: chart.Time}}
		var bars chart.Bars
		for _, store := range b.sortedStores() {
			bars.Estimates = append(bars.Estimates, result.Values[slices.Index(b.Stores, store)])
		}
		for _, nodes := range r.Nodes {
			panel.Groups = append(panel.Groups, finding.Nodes.Name(nodes))
		}
		panel.Marks = []chart.Mark{bars}
		if result.OneThread {
			panel.Title = capital(result.Name())
			latency = append(latency, panel)
		} else if byCost {
			panel.Title = "CPU time per " + phrase.If(result.Operation == finding.ARead, b.readMode()) + result.Operation
			costs = append(costs, panel)
		}
	}
	shareScale(costs)
	f.Panels = slices.Concat(f.Panels, costs, latency)
	return f, nil
}

// addSizes adds the primary metric on each cluster size.
func (b *briefing) addSizes(f *chart.Figure, s finding.Scaling) {
	for _, values := range b.split(b.primary) {
		panel := b.panel(values)
		var bars chart.Bars
		for _, setup := range s.Setups {
			b.addPlace(&bars, setup, values)
			panel.Groups = append(panel.Groups, finding.Nodes.Name(setup.Size[finding.Nodes]))
		}
		panel.Marks = append(panel.Marks, bars)
		f.Panels = append(f.Panels, panel)
	}
}

// shareScale ends the scales of some panels at the highest of their values.
func shareScale(panels []chart.Panel) {
	highest := 0.0
	for _, e := range (chart.Figure{Panels: panels}).Estimates() {
		highest = max(highest, e.Value)
	}
	for i := range panels {
		panels[i].Y.High = highest
	}
}
