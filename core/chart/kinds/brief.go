package kinds

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/execution/rerun"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// This file has what the slides on a comparison share. Each answers one question, with only the setups that it needs.

// Slide is one of the charts that summarize a comparison of setups.
type Slide struct {
	Topic string // names the slide's files
	Chosen
}

func slideOf(topic, name string) Slide {
	kind, _ := Find(name)
	return Slide{topic, Chosen{kind, Options{Brief: true}}}
}

// Slides returns the slides in the order of a presentation. [Kind.Make] returns [ErrBrief] for a
// slide whose setting does not vary.
func Slides() []Slide {
	return []Slide{
		slideOf("stores", "answers"),
		slideOf("replication", "replication"),
		slideOf("threads", "threads"),
		slideOf("latency", "latency"),
		slideOf("hardware", "hardware"),
	}
}

// SlidesOf returns the [Slides], after one of throughput over time if the workload asks for the slowest second.
// If a setting varies, its slide follows that of the stores.
func SlidesOf(l *comparison.Workload) []Slide {
	slides := Slides()
	if needsSettingsSlide(l.Charted()) {
		slides = slices.Insert(slides, 1, slideOf("settings", "sweep"))
	}
	if aboutStability(l.Charted()) {
		slides = slices.Insert(slides, 0, slideOf("stability", "stability"))
	}
	return slides
}

func ofComparisonSuite(l *comparison.Workload) bool {
	return slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return strings.HasPrefix(r.Labels["suite"], rerun.ComparisonSuite+"@") })
}

// ErrBrief marks errors for runs that lack the comparison of a brief chart.
var ErrBrief = errors.New("no brief chart")

// briefing builds a slide of some setups.
type briefing struct {
	finding.Titles
	l       *comparison.Workload
	primary workload.Figure
	source  *setupValues
	valid   bool // a title may make a claim

	drawn   []finding.Setup
	leads   []finding.Case // those that the slide prints
	claimed []finding.Case // those that a warning could overturn
	gains   []finding.Pair // likewise, between two counts of nodes or threads
	notes   []string       // the footer's sentences on this slide in particular
	closing string         // follows the method

	labelled string // the code of a warning that the labels of the bars replace
}

// makeBrief builds the brief form of a kind.
func (k Kind) makeBrief(l *comparison.Workload, o Options) (chart.Figure, error) {
	if o.Metric != "" || o.Published || o.Floor {
		return chart.Figure{}, errors.New("a brief chart takes no other metrics or reference lines")
	}
	if o.Over != "" {
		return chart.Figure{}, errors.New("a brief chart shows all varied settings, and has no axis to choose")
	}
	l = summarized(l)
	b := &briefing{l: l, source: newSetupValues(l), primary: workload.Figure(l.Primary().Name), valid: validFindings(l) != nil}
	b.use(setupsOf(l.Summarize()))
	b.Metric = definitionOf(l, b.primary)
	build := k.brief
	if len(b.All) == 0 && k.Name != "sweep" { // as with faults, client groups or a single series
		if k.Name != "answers" || !ofComparisonSuite(l) {
			return chart.Figure{}, errkind.Errorf(ErrBrief, "a brief chart needs a comparison of stores, node counts or thread counts")
		}
		build = briefSeries
	}
	f, err := build(b)
	if err != nil {
		return f, err
	}
	drawn := l
	if b.drawn != nil {
		drawn = b.narrowedTo(b.drawn)
		b.noteOmissions(&f)
	}
	f.Provenance = provenance(k.Name, l, o, l)
	f.Provenance.Basis = noteBasis(&f, l, o)
	title := claim{series: seriesOfSetups(b.drawn), lead: leadOfCases(b.claimed)}
	if len(b.claimed)+len(b.gains) == 0 || slices.ContainsFunc(b.claimed, hasInterval) {
		title.included = finding.Of(l.Summarize()).OfOneRun
	}
	for _, p := range b.gains {
		title.lead = min(title.lead, p.Ratio.Low)
	}
	if slices.ContainsFunc(f.Panels, hasTarget) { // a target must hold in every run, so any disturbance counts
		title.lead = 1
	}
	k.omits = ofIntervals // the footer counts the runs
	warned := withCaveatsOf(l, drawn.Series)
	warned.Caveats = slices.DeleteFunc(warned.Caveats, func(c comparison.Caveat) bool { return b.labelled != "" && c.Code == b.labelled })
	k.footerOf(&f, warned, title)
	if !mayConclude(l) {
		f.Warnings = slices.Insert(f.Warnings, 0, l.Verdict.Lines()[0])
	}
	b.describe(&f, drawn)
	return f, nil
}

// use sets the setups that the slide chooses from.
func (b *briefing) use(setups finding.Setups) {
	b.Setups = setups
	b.Names = nil
	names := storename.Of(b.l.Runs)
	for _, store := range b.Stores {
		b.Names = append(b.Names, names.Side(store, ""))
	}
}

// noteOmissions names the missing results. A slide with only the main setup's settings is silent on other settings.
func (b *briefing) noteOmissions(f *chart.Figure) {
	summary := b.l.Summarize()
	claim := setupsOf(summary)
	if len(claim.All) == 0 {
		return
	}
	main := claim.MainSetup()
	other := func(s finding.Setup) bool {
		return s.Settings != main.Settings && (claim.Sharing == nil || s.Settings != claim.Sharing.Settings)
	}
	if finding.Of(summary).Variation != nil && !slices.ContainsFunc(b.drawn, other) {
		claim.All = slices.DeleteFunc(slices.Clone(claim.All), other)
		claim.Main = slices.IndexFunc(claim.All, func(s finding.Setup) bool { return slices.Equal(s.Series, main.Series) })
	}
	text := claim.Omissions()
	if text != "" {
		f.Missing = appendOnce(f.Missing, text)
	}
}

// noteSameRounds says so if the drawn values omit some rounds.
func (b *briefing) noteSameRounds(compared string) {
	if slices.ContainsFunc(b.drawn, func(s finding.Setup) bool { return s.OtherRounds != nil }) {
		b.notes = append(b.notes, asSentence(finding.SameRounds(compared)))
	}
}

func hasInterval(c finding.Case) bool { return c.Rivals[0].Ratio.HasInterval() }

// figure returns a slide without panels, whose series are the stores in alphabetical order. Its title is the first
// claim that fits, or else the question.
func (b *briefing) figure(question string, claims ...string) chart.Figure {
	if !b.valid {
		claims = nil
	}
	f := figure(slide.Title(append(claims, question)...), "", b.l)
	f.Brief = &chart.Brief{}
	for _, store := range b.sortedStores() {
		f.Series = append(f.Series, chart.Series{Words: []string{b.Names[slices.Index(b.Stores, store)]}, Store: store})
	}
	return f
}

func (b *briefing) sortedStores() []string { return slices.Sorted(slices.Values(b.Stores)) }

// setupsAlong returns the setups that differ from the main setup at most in one dimension.
func setupsAlong(compared finding.Setups, dim finding.Dimension) []finding.Setup {
	main := compared.MainSetup()
	line := main.Size.With(dim, "")
	differs := func(s finding.Setup) bool { return s.Settings != main.Settings || !line.Contains(s.Size) }
	return slices.DeleteFunc(slices.Clone(compared.All), differs)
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

// split returns the values of a metric in the drawn setups, for each panel.
func (b *briefing) split(of workload.Figure) []panelValues {
	return b.source.split(b.seriesOf(b.drawn), of)
}

// addPlace appends each store's value in one setup.
func (b *briefing) addPlace(bars *chart.Bars, setup finding.Setup, values panelValues) {
	if bars.Estimates == nil {
		bars.Estimates = make(chart.Estimates, len(b.Stores))
		bars.Flags = make(chart.Flags, len(b.Stores))
		bars.Remarks = make([][]string, len(b.Stores))
	}
	for i, store := range b.sortedStores() {
		var value stats.Estimate
		at := slices.Index(b.Stores, store)
		name := setup.Series[at]
		bars.Remarks[i] = append(bars.Remarks[i], phrase.If(setup.Unplanned != nil && setup.Unplanned[at], "not supported"))
		for _, s := range b.l.Series {
			if name != "" && s.Name == name {
				value = values.of(s)
			}
		}
		bars.Estimates[i] = append(bars.Estimates[i], value)
		bars.Flags[i] = append(bars.Flags[i], b.saturates(name))
	}
}

// saturates reports whether a series fell behind its load.
func (b *briefing) saturates(series string) bool {
	return slices.ContainsFunc(b.l.Series, func(s *comparison.Series) bool {
		return s.Name == series && slices.ContainsFunc(b.l.Answering(), func(p comparison.Part) bool { return isSaturated(s, p) })
	})
}

// markUnranked labels the bars of the last group that its lead does not cover.
func (b *briefing) markUnranked(bars *chart.Bars, setup finding.Setup, values panelValues) {
	result, _ := resultWith(setup.Results, values.parts[0])
	for i, store := range b.sortedStores() {
		if result.SetsApart(slices.Index(b.Stores, store)) {
			bars.Remarks[i][len(bars.Remarks[i])-1] = "not like for like"
		}
	}
}

// lead returns the text beside a group of bars.
func (b *briefing) lead(results []finding.SetupResult, values panelValues, better string) string {
	r, _ := resultWith(results, values.parts[0])
	if !b.valid || r.Case == nil {
		return ""
	}
	b.leads = append(b.leads, *r.Case)
	next := r.Case.Rivals[0]
	drawn := next.Ratio
	drawn.Value = r.Estimates[r.Case.Leader].Value / r.Estimates[next.Side].Value
	if better != metric.Higher {
		drawn.Value = 1 / drawn.Value
	}
	if next.Ratio.Behind() && next.Ratio.Known() && drawn.Factor() != next.Ratio.Factor() {
		b.notes = appendOnce(b.notes, ratiosOfRuns)
	}
	return b.FormatLead(r)
}

// ratiosOfRuns explains a ratio that is not that of the drawn values, as with many rounds or a missing run.
const ratiosOfRuns = "The ratios compare runs of the same round."

func appendOnce(texts []string, text string) []string {
	if slices.Contains(texts, text) {
		return texts
	}
	return append(texts, text)
}

// panel returns a panel of the primary metric, without marks.
func (b *briefing) panel(values panelValues) chart.Panel {
	title, plural := b.nameOperations(values.parts)
	p := chart.Panel{Title: title, Y: chart.Scale{Unit: scaleOf(b.Metric.Unit).Unit}}
	requests := phrase.If(!plural, " requests")
	switch {
	case b.primary == workload.FigurePerThread:
		p.Title += requests + " per second and thread"
	case b.Metric.Group == metric.Throughput:
		p.Title += requests + " per second"
	default:
		p.Title += ": " + quantityOf(b.l, b.primary)
	}
	values.addTargets(&p, b.l, b.primary)
	return p
}

// narrowedTo returns the workload with only the series, runs and keys of some setups.
func (b *briefing) narrowedTo(setups []finding.Setup) *comparison.Workload {
	narrowed := *b.l
	narrowed.Series = b.seriesOf(setups)
	omitted := func(row *comparison.Row) bool {
		return slices.ContainsFunc(setups, func(s finding.Setup) bool { return slices.Contains(s.OtherRounds, row.RunID) })
	}
	kept := map[*comparison.Run]bool{}
	for i, whole := range narrowed.Series {
		s := *whole
		s.Rows = slices.DeleteFunc(slices.Clone(s.Rows), omitted)
		before := len(kept)
		for _, row := range s.Rows {
			kept[row.Run] = true
		}
		s.Runs = len(kept) - before
		narrowed.Series[i] = &s
	}
	narrowed.Runs = slices.DeleteFunc(slices.Clone(b.l.Runs), func(r *comparison.Run) bool { return !kept[r] })
	narrowed.Keys = slices.DeleteFunc(slices.Clone(b.l.Keys), func(key string) bool { return !selection.Varies(narrowed.Runs, key) })
	return &narrowed
}
