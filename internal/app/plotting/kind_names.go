package plotting

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// SlideKind is a slide whose name is not in [plot.All].
type SlideKind struct {
	Name string
	of   string // the kind whose brief form it is; empty for a table
	Help string
}

// SlideKinds lists the slides that can be drawn by name, like a kind of chart.
var SlideKinds = []SlideKind{
	{"review", "", "the table with which a report begins"},
	{"features", "", "the table of each store's features"},
	{"stores", "answers", "the stores in the main setup"},
	{"settings", "sweep", "the values of a varied setting"},
	{"over-time", "history", "what changed between experiments"},
}

// KindNames returns every value of KIND.
func KindNames() []string {
	names := plot.Names()
	for _, slide := range SlideKinds {
		names = append(names, slide.Name)
	}
	slices.Sort(names)
	return names
}

// FindKind returns the chart with the name of a kind or of a slide.
func FindKind(name string) (plot.Chosen, bool) {
	kind, ok := plot.Find(name)
	if ok {
		return plot.Chosen{Kind: kind}, true
	}
	i := slices.IndexFunc(SlideKinds, func(s SlideKind) bool { return s.Name == name })
	if i < 0 {
		return plot.Chosen{}, false
	}
	kind, ok = plot.Find(SlideKinds[i].of)
	if !ok {
		kind = plot.Kind{Name: name, Flags: []string{"brief"}}
	}
	options := plot.Options{Brief: true}
	if name == "settings" {
		options.Over = name // as with --over settings
	}
	return plot.Chosen{Kind: kind, Options: options, Bars: true}, true
}

func isTable(kind plot.Kind) bool {
	return slices.ContainsFunc(SlideKinds, func(s SlideKind) bool { return s.Name == kind.Name && s.of == "" })
}

func isOfSizing(kind plot.Kind) bool {
	return slices.ContainsFunc(plot.OfSizing(), func(c plot.Chosen) bool { return c.Name == kind.Name })
}

// WithOptions returns a chart with the user's options, and the data that it needs. It fails if a metric is unknown.
func WithOptions(chosen plot.Chosen, o plot.Options) (plot.Chosen, difference.Needs, error) {
	o.Brief = o.Brief || chosen.Options.Brief
	o.Over = cmp.Or(o.Over, chosen.Options.Over)
	needs := plot.NeedsOf(chosen.Kind)
	needs.Costs = needs.Costs || o.Brief
	needs.Alike = needs.Alike || difference.SideNeedsBy(strings.Split(o.By, ",")...).Alike
	needs.Metrics = chosen.MetricsToRead(o.Metric)
	names, err := comparison.ParseMetrics(needs.Metrics)
	if needs.Metrics == o.Metric {
		o.Metric = strings.Join(names, ",") // without aliases
		needs.Metrics = o.Metric
	}
	chosen.Options = o
	return chosen, needs, err
}
