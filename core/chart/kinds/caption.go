package kinds

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// figure returns a figure with the caption that all kinds share. The title is a claim, or "" for the kind's
// question. `shows` follows the conditions in the subtitle.
func figure(title, shows string, l *comparison.Workload) chart.Figure {
	data := l.Ref() + " · " + format.Count(l.Compared, "run")
	dates := condition.Dates(l)
	if dates != "" {
		data += fmt.Sprintf(" · %s (%s)", dates, calendar.Zones(l.From, l.Until))
	}
	return chart.Figure{
		Title:    title,
		Subtitle: shows,
		Caption:  slices.Concat([]string{data}, sources(l), document.Map(l.Guarantees, storename.Of(l.Runs).Series), l.Verified),
	}
}

// averagesIn returns the kinds of average that a figure shows.
func (k Kind) averagesIn(f chart.Figure, l *comparison.Workload) average.Kinds {
	kinds := average.KindsOf(f.Estimates()...)
	if k.Name == "cdf" || k.Name == "grid" || k.Name == "verdict" && f.Tables == nil { // their marks keep no averages
		kinds = average.KindsOf()
		for _, s := range l.Series {
			for _, o := range s.Operations {
				kinds.Add(o.Throughput)
			}
		}
	}
	return kinds
}

// runsPerSeries formats the number of runs in a series, as in "6 runs" or "4 to 6 runs".
func runsPerSeries(l *comparison.Workload) string {
	least, most := l.Compared, 0
	for _, s := range l.Series {
		least, most = min(least, s.Runs), max(most, s.Runs)
	}
	if least < most {
		return format.Integer(least) + " to " + format.Count(most, "run")
	}
	return format.Count(most, "run")
}

// keyPhrase names a swept key within a sentence.
func keyPhrase(key string) string {
	phrases := map[string]string{"threads": "the number of client threads", "nodes": "the number of nodes"}
	if d := dimension.Find(key); d != nil && d.Axis != "" {
		return d.Axis
	}
	if isSetting(key) {
		return "the setting " + selection.Short(key)
	}
	return cmp.Or(phrases[key], "the "+selection.Short(key)+" parameter")
}

// keyLabel returns the axis label of a swept key.
func keyLabel(l *comparison.Workload, key string) string {
	if key == "threads" || key == "nodes" {
		return key
	}
	if name, isParam := strings.CutPrefix(key, selection.ParamPrefix); isParam {
		return cmp.Or(l.Params[name].Help, name)
	}
	return strings.TrimPrefix(keyPhrase(key), "the ")
}

func capital(text string) string { return finding.Capitalize(text) }

// sources lists the sources of imported results.
func sources(l *comparison.Workload) []string {
	var all []string
	for _, r := range l.Runs {
		if r.Origin == nil {
			continue
		}
		if source := fmt.Sprintf("%s: %s", r.Origin.Kind, r.Origin.Source); !slices.Contains(all, source) {
			all = append(all, source)
		}
	}
	return all
}
