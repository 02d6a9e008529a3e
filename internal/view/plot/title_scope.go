package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// titles returns the claims that a figure may make, the best first: those about all drawn setups, and
// then those about the slide's setups, which name them.
func (b *briefing) titles(f chart.Figure) []string {
	scope := describeScope(b.shown, b.slide, b.ranksStores && b.Sharing != nil)
	titles := slices.Clone(b.claimsOfAll)
	if b.o.Brief && b.ranksStores && b.l.Summary.Findings.StateDependence() != "" { // a slide's setup is not typical
		limited := limitTitles(b.Titles, describeScope(b.l, b.slide, b.Sharing != nil), b.claims)
		titles = append(titles, slices.DeleteFunc(limited, func(title string) bool { return !finding.IsShort(title) })...)
	}
	titles = append(titles, limitTitles(b.Titles, scope, b.claims)...)
	if !b.ranksStores && b.Sharing != nil && b.Sharing.OnePerThread && describeScope(b.shown, b.slide, true) == b.Sharing.Size.String() {
		shorter := strings.TrimSpace(b.Sharing.Size.With(finding.Threads, "").String() + " with " + b.Sharing.NameOwnConnections())
		titles = append(titles, limitTitles(b.Titles, shorter, b.claims)...)
	}
	ofOtherMetric := func(p chart.Panel) bool {
		return p.Set != string(b.about) && (!isThroughput(b.about) || !isThroughput(workload.Figure(p.Set)))
	}
	named := b.withOperations(titles)
	if b.ranksStores && slices.ContainsFunc(f.Panels, ofOtherMetric) {
		titles = limitTitles(b.Titles, "in "+nounOf(string(b.primary)), titles)
	}
	return append(named, titles...)
}

// withOperations returns the claims with the operations that they are about, as in "In locks per second, etcd leads".
// It returns none for plain reads and writes, and omits a claim that names an operation itself.
func (b *briefing) withOperations(claims []string) []string {
	if !b.comparesSetups() || !isThroughput(b.about) && !b.about.OfLatency() {
		return nil
	}
	var nouns []string
	for _, r := range b.MainSetup().Results {
		for _, op := range r.Operations {
			nouns = appendOnce(nouns, metric.OpPlural(op.Op))
			claims = slices.DeleteFunc(slices.Clone(claims), func(claim string) bool {
				return strings.Contains(claim, " in "+op.Name) || strings.Contains(claim, " for "+op.Name)
			})
		}
	}
	switch {
	case nouns == nil || slices.Contains(nouns, ""):
		return nil
	case !b.ranksStores: // the claims name their metric
		return limitTitles(b.Titles, "for "+finding.List(nouns), claims)
	case isThroughput(b.about):
		return limitTitles(b.Titles, "in "+finding.List(nouns)+" per second", claims)
	}
	return limitTitles(b.Titles, "in "+nounOf(string(b.about))+" of "+finding.List(nouns), claims)
}

func limitTitles(t finding.Titles, conditions string, titles []string) []string {
	return document.Map(titles, func(title string) string { return t.Limit(conditions, title) })
}

// describeScope tells the series of a title from the other drawn ones, as in "on 3 nodes with 64 threads".
// It returns "" if there are no others.
func describeScope(drawn, titled *conclusion.Workload, withoutConnections bool) string {
	var size finding.Position
	var settings []string
	left := slices.Clone(drawn.Series)
	countsFirst := slices.Concat([]string{"nodes", "threads"}, drawn.Keys)
	for _, key := range countsFirst {
		if key == "store" || key == dimension.SharingKey && withoutConnections || !slices.Contains(drawn.Keys, key) || variesInAStore(titled.Runs, key) {
			continue
		}
		values := selection.ValuesOf(titled.Runs, key)
		before := len(left)
		left = slices.DeleteFunc(left, func(s *comparison.Series) bool { return !slices.Contains(values, s.Rows[0].Value(key)) })
		dim := slices.Index(finding.MatrixKeys[:], key)
		value := values[len(values)-1] // the stores that lack a setting come first
		switch {
		case len(left) == before:
		case dim >= 0 && len(values) == 1 && value != "":
			size[dim] = value
		default:
			settings = append(settings, cmp.Or(nameRow(drawn.Names, []string{key}, []string{value}), "the default "+selection.Short(key)))
		}
	}
	if len(settings) == 0 {
		return size.String()
	}
	if size[finding.Threads] != "" {
		settings = slices.Insert(settings, 0, finding.Threads.Name(size[finding.Threads]))
	}
	return strings.TrimSpace(size.With(finding.Threads, "").String() + " with " + finding.List(settings))
}

func variesInAStore(runs []*comparison.Run, key string) bool {
	return len(selection.GroupBy(runs, "store", key)) > len(selection.GroupBy(runs, "store"))
}

// drawnSetups returns the setups of the drawn series, with the doubts about their leads.
func (b *briefing) drawnSetups() []finding.Setup {
	hidden := func(setup finding.Setup) bool {
		return !slices.ContainsFunc(b.shown.Series, func(s *comparison.Series) bool { return slices.Contains(setup.Series, s.Name) })
	}
	return b.withDoubts(slices.DeleteFunc(slices.Clone(b.All), hidden))
}

// titlesOfAll returns the claims about the stores that hold for all of some setups.
func titlesOfAll(t finding.Titles, l *conclusion.Workload, setups []finding.Setup) []string {
	titles := t.OfAll(setups)
	for _, key := range l.Keys {
		titles = append(titles, titleOfSweep(t, l, setups, key))
	}
	return titles
}

// titleOfSweep says where each store leads along a key, or returns "" if the key has no scale.
func titleOfSweep(t finding.Titles, l *conclusion.Workload, setups []finding.Setup, key string) string {
	sweep := finding.Sweep{Key: key}
	for _, value := range linesOver(l, key).values {
		var names []string
		for _, s := range l.Series {
			if valueOf(l, s, key) == value {
				names = append(names, s.Name)
			}
		}
		elsewhere := func(setup finding.Setup) bool {
			return !slices.ContainsFunc(setup.Series, func(name string) bool { return slices.Contains(names, name) })
		}
		sweep.Values = append(sweep.Values, value)
		sweep.Setups = append(sweep.Setups, slices.DeleteFunc(slices.Clone(setups), elsewhere))
	}
	ordered := condition.IsAxis(key) && len(sweep.Values) > 1 && axisOf(onScale(l, key, sweep.Values), unitOf(l, key)) != nil
	return format.If(ordered, t.OfSweep(sweep))
}
