package kinds

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/internal/finding"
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
	k.footerOf(&f, l, title)
	return f, nil
}

// briefStores compares the stores in the main setup. A second panel has the other node and thread
// counts, unless they would take too many bars or their operations disagree.
func briefStores(b *briefing, compared finding.Setups) (chart.Figure, error) {
	const mostBars = 12
	if len(b.stores) < 2 {
		return chart.Figure{}, errkind.Errorf(ErrBrief, "all compared runs are of %s, but this chart needs several stores", b.stores[0])
	}
	primary := workload.Figure(b.l.Primary().Name)
	main := compared.MainSetup()
	alike := setupsLikeMain(compared)
	others := slices.DeleteFunc(slices.Clone(alike), func(s finding.Setup) bool { return s.Size == main.Size })
	agree := len(newSetupValues(b.l).split(b.seriesOf(alike), primary)) == 1
	f := b.figure(capital(topic(b.l, primary)))
	b.addSetups(&f, primary, main)
	if agree && len(others) > 0 && len(others)*len(b.stores) <= mostBars {
		b.addSetups(&f, primary, others...)
		f.Columns = 2
		f.Panels[0].Title = "main setup"
		f.Panels[1].Title = "other setups, on their own scale"
		f.Panels[1].Wide = len(others) > 1
	}
	stateFinding(&f, b.l, "store")
	if s := validFindings(b.l); s != nil && finding.Of(s).StateConcerns() != "" {
		f.Findings = []string{finding.Of(s).StateConcerns()}
	}
	return f, nil
}

// noteRatio says that a title's ratio need not be that of the bars. It gives the confidence interval if the
// title compares just two stores, because that needs fewer runs than the whiskers do.
func noteRatio(f *chart.Figure, s *comparison.Summary) {
	text := "the title compares individual runs, not these medians"
	pairs := setupsOf(s).MainPairs()
	if f.Title == titleOf(s, "store") && len(pairs) == 1 && pairs[0].Ratio.Behind() && pairs[0].Ratio.Bounded() {
		ratio := pairs[0].Ratio
		text = fmt.Sprintf("the ratio compares individual runs (%s CI %s)", format.Confidence(ratio.Confidence), ratio.Interval())
	}
	f.Notes = append(f.Notes, text)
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
			b.addGroup(bars, main, values)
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
			b.addGroup(bars, setup, values)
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
	return chart.Bars{Estimates: make(chart.Estimates, len(b.stores)), Flags: make(chart.Flags, len(b.stores))}
}

// addGroup appends each store's bar in one setup.
func (b *briefing) addGroup(bars chart.Bars, setup finding.Setup, values panelValues) {
	for i, store := range slices.Sorted(slices.Values(b.stores)) {
		name := setup.Series[slices.Index(b.stores, store)]
		var value stats.Estimate
		saturated := false
		for _, s := range b.l.Series {
			if name != "" && s.Name == name {
				value = values.of(s)
				saturated = slices.ContainsFunc(b.l.Answering(), func(p comparison.Part) bool { return isSaturated(s, p) })
			}
		}
		bars.Estimates[i] = append(bars.Estimates[i], value)
		bars.Flags[i] = append(bars.Flags[i], saturated)
	}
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

// describe writes the subtitle, and the conditions that all slides of a comparison share.
func (b *briefing) describe(f *chart.Figure, compared finding.Setups) {
	alike := b.narrowedTo(setupsLikeMain(compared))
	f.Conditions = []string{describeTestbed(alike)}
	f.Subtitle = describeWorkload(alike) + describeEmulation(alike)
	if combination := b.source.combination(); combination != "" {
		f.Subtitle += ": " + combination
	}
	runs := runsPerSeries(b.narrowedTo(b.setups))
	switch {
	case f.Single():
		f.Subtitle += ". Each value is from one run"
	case f.Intervals():
		f.Subtitle += ". Medians of " + runs + ", with the " + describeInterval(b.l)
	default:
		f.Subtitle += ". Medians of " + runs
	}
	if !math.IsInf(claimOf(*f, b.l.Summarize()).lead, 1) && !f.Single() {
		noteRatio(f, b.l.Summarize())
	}
}
