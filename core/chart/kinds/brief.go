package kinds

import (
	"errors"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// This file draws the brief form of four kinds. It states one finding, and shows only the setups
// that this finding needs.

// Slide is one of the charts that summarize a comparison of setups.
type Slide struct {
	Topic string // names the slide's files
	Chosen
}

// Slides returns the slides in the order of a presentation. [Kind.Make] returns [ErrBrief] for a
// slide whose setting does not vary.
func Slides() []Slide {
	slide := func(topic, name string) Slide {
		kind, _ := Find(name)
		return Slide{topic, Chosen{kind, Options{Brief: true}}}
	}
	return []Slide{
		slide("stores", "answers"),
		slide("replication", "replication"),
		slide("threads", "threads"),
		slide("latency", "latency"),
	}
}

// ErrBrief marks errors for runs that lack the comparison of a brief chart.
var ErrBrief = errors.New("no brief chart")

// briefing builds a brief chart of some setups.
type briefing struct {
	l      *comparison.Workload
	stores []string        // in the order of Setup.Series
	setups []finding.Setup // those that are drawn
	source *setupValues

	dotted   bool // some bars show their runs as dots
	noSpread bool // some bars show neither a confidence interval nor their runs
}

// makeBrief builds the brief form of a kind.
func (k Kind) makeBrief(l *comparison.Workload, o Options) (chart.Figure, error) {
	if o.Metric != "" || o.Published || o.Floor {
		return chart.Figure{}, errors.New("a brief chart takes no other metrics or reference lines")
	}
	compared := setupsOf(l.Summarize())
	if len(compared.All) == 0 {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "a brief chart needs a comparison of stores, node counts or thread counts")
	}
	b := &briefing{l: l, stores: compared.Stores, source: newSetupValues(l)}
	f, err := k.brief(b, compared)
	if err != nil {
		return f, err
	}
	f, empty := f.WithoutEmpty()
	for _, s := range empty {
		f.Missing = append(f.Missing, "no value was measured for "+s.Name())
	}
	f.Finding = nil
	noteOmissions(&f, l.Summarize())
	b.describe(&f, compared)
	stateTargets(&f, l, true)
	f.Subtitle += "."
	f.Provenance = provenance(k.Name, l, o, l)
	f.Provenance.Basis = noteBasis(&f, l, o)
	title := claimOf(f, l.Summarize())
	if math.IsInf(title.lead, 1) { // the title describes the drawn values
		title.series = seriesOfSetups(b.setups)
	}
	if !b.noSpread {
		k.omits = ofIntervals
	}
	k.footerOf(&f, l, title)
	return f, nil
}

// briefStores compares the stores in the main setup, and shows what their results cost. The other
// setups replace that resource usage if they reverse the order of the stores.
func briefStores(b *briefing, compared finding.Setups) (chart.Figure, error) {
	if len(b.stores) < 2 {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "all compared runs are of %s, but this chart needs several stores", b.stores[0])
	}
	primary := workload.Figure(b.l.Primary().Name)
	f := b.figure(capital(topic(b.l, primary)))
	b.addSetups(&f, primary, compared.MainSetup())
	if len(compared.Reversals()) > 0 {
		b.addOtherSetups(&f, primary, compared)
	} else {
		b.addResourceUsage(&f, compared.MainSetup())
	}
	stateFinding(&f, b.l, "store")
	if s := validFindings(b.l); s != nil && finding.Of(s).StateConcerns() != "" {
		f.Findings = []string{finding.Of(s).StateConcerns()}
	}
	return f, nil
}

// addOtherSetups adds a panel with the other node and thread counts, unless they would take too many
// bars or their operations disagree.
func (b *briefing) addOtherSetups(f *chart.Figure, of workload.Figure, compared finding.Setups) {
	const mostBars = 12
	alike := setupsLikeMain(compared)
	others := slices.DeleteFunc(slices.Clone(alike), func(s finding.Setup) bool { return s.Size == compared.MainSetup().Size })
	agree := len(newSetupValues(b.l).split(b.seriesOf(alike), of)) == 1
	if !agree || len(others) == 0 || len(others)*len(b.stores) > mostBars {
		return
	}
	b.addSetups(f, of, others...)
	f.Columns = 2
	f.Panels[0].Title = "main setup"
	f.Panels[1].Title = "other setups"
	f.Panels[1].Wide = len(others) > 1
	chart.Match(f.Panels)
}

// addResourceUsage adds panels with the servers' CPU time and memory to a figure of one panel. It
// needs a single phase, and the values of every store. It omits memory that cannot be ranked.
func (b *briefing) addResourceUsage(f *chart.Figure, setup finding.Setup) {
	const mostStores = 4 // the labels of more bars do not fit into a third of a slide
	primary := b.l.Primary().Name
	if len(f.Panels) != 1 || len(b.l.Phases) != 1 || len(b.stores) > mostStores || metric.Of(primary).Group == metric.Resources {
		return
	}
	shown := []workload.Figure{"cpu"}
	if b.l.Ranks(metric.Memory) {
		shown = append(shown, metric.Memory)
	}
	part := comparison.Part{Phase: b.l.Phases[0]}
	for _, s := range b.seriesOf([]finding.Setup{setup}) {
		if slices.ContainsFunc(shown, func(of workload.Figure) bool { return s.Answer(of, part).N == 0 }) {
			return
		}
	}
	f.Panels[0].Title = nounOf(primary)
	for _, of := range shown {
		m := metric.Of(of)
		bars := b.noBars()
		b.addGroup(bars, setup, of, panelValues{
			parts: []comparison.Part{part},
			of:    func(s *comparison.Series) stats.Estimate { return s.Answer(of, part) },
		})
		panel := barPanel(f, bars, f.Panels[0].Groups, nounOf(m.Name), scaleOf(m.Unit).Unit)
		panel.YLabel = "all nodes together; less is better"
		f.Panels = append(f.Panels, panel)
	}
	f.Columns = len(f.Panels)
}

// briefScaling compares the main setup with those that differ from it only in one count.
func briefScaling(dim finding.Dimension) func(*briefing, finding.Setups) (chart.Figure, error) {
	return func(b *briefing, compared finding.Setups) (chart.Figure, error) {
		key := finding.MatrixKeys[dim]
		setups := setupsAlong(compared, dim)
		if len(setups) < 2 {
			return chart.Figure{}, errkind.Errorf(ErrBrief, "this chart needs setups that differ from the main setup only in %s", keyPhrase(key))
		}
		primary := workload.Figure(b.l.Primary().Name)
		f := b.figure(capital(quantityOf(b.l, primary)) + " by " + keyPhrase(key) + ", as measured")
		b.addSetups(&f, primary, setups...)
		stateFinding(&f, b.l, key)
		return f, nil
	}
}

// briefLatency shows the latency percentiles of the main setup.
func briefLatency(b *briefing, compared finding.Setups) (chart.Figure, error) {
	shown := []workload.Figure{workload.FigureP50, workload.FigureP90, workload.FigureP99}
	main := compared.MainSetup()
	b.setups = []finding.Setup{main}
	series := b.seriesOf(b.setups)
	f := b.figure("latency " + main.String() + ", as measured")
	for i, operation := range b.source.split(series, shown[0]) {
		var groups []string
		var limits []placedLimit
		bars := b.noBars()
		for place, of := range shown {
			values := b.source.split(series, of)[i]
			groups = append(groups, shortLabel(of))
			b.addGroup(bars, main, of, values)
			for _, limit := range placedLimits(b.l, of, values.parts) {
				if limit.places == nil {
					limits = append(limits, placedLimit{limit.TargetLimit, []int{place}})
				}
			}
		}
		panel := barPanel(&f, bars, groups, operation.operation, chart.Time)
		panel.YLabel = "latency " + measuredFrom(b.l, b.l.Answering())
		for _, limit := range limits {
			addTarget(&panel, limit)
		}
		f.Panels = append(f.Panels, panel)
	}
	chart.Match(f.Panels)
	observe(&f, b.l, within(main.String(), valuesAt(len(shown)-1, "p99 latency")), within(main.String(), valuesAt(0, "median latency")))
	return f, nil
}

// valuesAt observes each store's latency at one x position, or their range if there are many.
func valuesAt(place int, quantity string) observation {
	const mostNamed = 3
	return func(f chart.Figure) string {
		if len(f.Panels) != 1 || len(f.Series) > mostNamed {
			return rangeAt(place, quantity)(f)
		}
		var values []finding.Extreme
		for i, line := range valuesIn(f.Panels[0]) {
			if line[place].N > 0 {
				values = append(values, finding.Extreme{Value: formatNanoseconds(line[place].Value), Of: storeOf(f, i)})
			}
		}
		return finding.StateValues(quantity, values)
	}
}

// setupsLikeMain returns the setups that differ from the main setup at most in their nodes and threads.
func setupsLikeMain(compared finding.Setups) []finding.Setup {
	return slices.DeleteFunc(slices.Clone(compared.All), func(s finding.Setup) bool { return s.Settings != compared.MainSetup().Settings })
}

// setupsAlong returns the setups that differ from the main setup at most in one dimension.
func setupsAlong(compared finding.Setups, dim finding.Dimension) []finding.Setup {
	line := compared.MainSetup().Size.With(dim, "")
	return slices.DeleteFunc(setupsLikeMain(compared), func(s finding.Setup) bool { return !line.Contains(s.Size) })
}

// seriesOfSetups returns the names of the series that have results in some setups.
func seriesOfSetups(setups []finding.Setup) (names []string) {
	for _, s := range setups {
		names = append(names, s.Series...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func (b *briefing) seriesOf(setups []finding.Setup) []*comparison.Series {
	names := seriesOfSetups(setups)
	return slices.DeleteFunc(slices.Clone(b.l.Series), func(s *comparison.Series) bool { return !slices.Contains(names, s.Name) })
}

// figure returns a figure without panels, whose series are the stores in alphabetical order.
func (b *briefing) figure(title string) chart.Figure {
	f := figure(title, "", b.l)
	for _, store := range slices.Sorted(slices.Values(b.stores)) {
		f.Series = append(f.Series, chart.Series{Words: []string{store}, Store: store})
	}
	return f
}

// addSetups draws a metric as a group of bars for each setup. Operations that disagree get a panel each.
func (b *briefing) addSetups(f *chart.Figure, of workload.Figure, setups ...finding.Setup) {
	var panels []chart.Panel
	for _, values := range b.source.split(b.seriesOf(setups), of) {
		var groups []string
		bars := b.noBars()
		for _, setup := range setups {
			groups = append(groups, setupLabel(finding.Setup{Size: setup.Size}))
			b.addGroup(bars, setup, of, values)
		}
		panel := barPanel(f, bars, groups, values.operation, scaleOf(definitionOf(b.l, of).Unit).Unit)
		panel.YLabel = label(b.l, of)
		values.addTargets(&panel, b.l, of)
		panels = append(panels, panel)
	}
	chart.Match(panels)
	f.Panels = append(f.Panels, panels...)
	b.setups = append(b.setups, setups...)
}

func (b *briefing) noBars() chart.Bars {
	return chart.Bars{
		Estimates: make(chart.Estimates, len(b.stores)),
		Flags:     make(chart.Flags, len(b.stores)),
		Runs:      make([][][]float64, len(b.stores)),
	}
}

// addGroup appends each store's bar in one setup.
func (b *briefing) addGroup(bars chart.Bars, setup finding.Setup, of workload.Figure, values panelValues) {
	for i, store := range slices.Sorted(slices.Values(b.stores)) {
		name := setup.Series[slices.Index(b.stores, store)]
		var value stats.Estimate
		var runs []float64
		saturated := false
		for _, s := range b.l.Series {
			if name != "" && s.Name == name {
				value = values.of(s)
				runs = b.runsBehind(value, s, of, values.parts)
				saturated = slices.ContainsFunc(b.l.Answering(), func(p comparison.Part) bool { return isSaturated(s, p) })
			}
		}
		bars.Estimates[i] = append(bars.Estimates[i], value)
		bars.Flags[i] = append(bars.Flags[i], saturated)
		bars.Runs[i] = append(bars.Runs[i], runs)
	}
}

// runsBehind returns the values of the runs, if there are too few for a confidence interval of their
// median. It returns nil for an estimate that is derived in another way, such as from several operations.
func (b *briefing) runsBehind(e stats.Estimate, s *comparison.Series, of workload.Figure, parts []comparison.Part) []float64 {
	if e.N == 0 || e.N >= stats.Enough {
		return nil
	}
	var values []float64
	if len(parts) == 1 && e.N > 1 && !e.Known() {
		values = repeats(of, parts[0], s.Rows)
	}
	const rounding = 1e-9
	if len(values) != e.N || math.Abs(stats.Summarize(values).Value-e.Value) > rounding*e.Value {
		b.noSpread = true
		return nil
	}
	b.dotted = true
	return values
}

// barPanel returns a panel of bars, and explains their rings in the figure.
func barPanel(f *chart.Figure, bars chart.Bars, groups []string, title string, unit chart.Unit) chart.Panel {
	addRingNote(f, bars.Flags)
	return chart.Panel{
		Title:  title,
		Groups: groups,
		Y:      chart.Scale{Unit: unit, Log: spansMagnitudes(bars.Estimates)},
		Marks:  []chart.Mark{bars},
	}
}

// narrowedTo returns the workload with only the series, runs and keys of some setups.
func (b *briefing) narrowedTo(setups []finding.Setup) *comparison.Workload {
	narrowed := *b.l
	narrowed.Series = b.seriesOf(setups)
	kept := map[*comparison.Run]bool{}
	for _, s := range narrowed.Series {
		for _, row := range s.Rows {
			kept[row.Run] = true
		}
	}
	narrowed.Runs = slices.DeleteFunc(slices.Clone(b.l.Runs), func(r *comparison.Run) bool { return !kept[r] })
	narrowed.Keys = slices.DeleteFunc(slices.Clone(b.l.Keys), func(key string) bool { return !selection.Varies(narrowed.Runs, key) })
	return &narrowed
}
