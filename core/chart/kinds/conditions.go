package kinds

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// figure returns a figure with the conditions and the caption that all kinds share. `shows` names
// the plotted quantity; [Kind.Make] completes it to a subtitle.
func figure(title, shows string, l *comparison.Workload) chart.Figure {
	data := fmt.Sprintf("%s · %s · %s (%s)", l.Ref(), format.Count(l.Compared, "run"), describeDates(l), calendar.Zones(l.From, l.Until))
	return chart.Figure{
		Title:      title,
		Subtitle:   shows,
		Conditions: []string{condition.Testbed(l)},
		Caption:    slices.Concat([]string{data}, sources(l), l.Guarantees, l.Verified),
	}
}

// describeDates returns the days of the runs, in local time.
func describeDates(l *comparison.Workload) string {
	first := calendar.Local(l.From).Format(time.DateOnly)
	last := calendar.Local(l.Until).Format(time.DateOnly)
	if first == last {
		return first
	}
	return first + " to " + last
}

// subtitle states the conditions, the plotted quantity and how runs were combined. The
// subtitle must make sense without the title, because a report shows the title elsewhere.
func (k Kind) subtitle(f chart.Figure, l *comparison.Workload) string {
	combined := k.says
	kinds := k.averagesIn(f, l)
	averages := kinds.Plural() + " of " + runsPerSeries(l)
	interval := describeInterval(l)
	switch {
	case k.Name == "verdict" && !forestHasIntervals(f):
		combined = "the points are estimates without confidence intervals"
	case combined != "":
	case f.Single() || l.Compared == len(l.Series):
		combined = "each value is from one run"
	case f.Intervals():
		marks := "whiskers"
		if hasBands(f) {
			marks = "bands"
		}
		combined = averages + "; " + marks + " show the " + interval
	default:
		combined = averages
	}
	if k.Name != "verdict" && !kinds.Geometric && isRatioTitle(f, l) {
		combined += ". The title's ratio compares individual runs, not these medians"
	}
	if k.Name == "hardware" {
		l = withMainSize(l)
	}
	return fmt.Sprintf("%s. %s. %s.", conditions(l), capital(f.Subtitle), capital(combined))
}

func describeInterval(l *comparison.Workload) string {
	return strings.Replace(l.Interval, "% interval", "% confidence interval", 1)
}

// averagesIn returns the kinds of average that a figure shows.
func (k Kind) averagesIn(f chart.Figure, l *comparison.Workload) average.Kinds {
	kinds := average.KindsOf(f.Estimates()...)
	if k.Name == "cdf" || k.Name == "grid" { // their marks keep no estimates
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

// conditions describes the load, as in "Workload read-write (reads 90) on 3 nodes with 10
// client threads".
func conditions(l *comparison.Workload) string {
	text := describeWorkload(l)
	node := "node"
	if !selection.Varies(l.Runs, "store") {
		node = storename.Label(l.Runs[0].Store) + " node"
	}
	if nodes := formatCounts(l, "nodes", node); nodes != "" {
		text += " on " + nodes
	}
	if threads := formatCounts(l, "threads", "client thread"); threads != "" {
		text += " with " + threads
	}
	return text + condition.Emulation(l)
}

func describeWorkload(l *comparison.Workload) string {
	text := "Workload " + l.Name
	if params := fixedParams(l); len(params) > 0 {
		text += " (" + strings.Join(params, ", ") + ")"
	}
	return text
}

// fixedParams returns the parameters that shape the load and are equal in all runs.
func fixedParams(l *comparison.Workload) []string {
	var params []string
	first := l.Runs[0].Params
	for _, name := range slices.Sorted(maps.Keys(first)) {
		if name != "duration" && name != "warmup" && !sizing.IsParam(name) && !slices.Contains(l.Keys, selection.ParamPrefix+name) {
			params = append(params, name+"="+condition.WithUnit(first[name], l.Params[name].Unit))
		}
	}
	return params
}

// formatCounts formats the values of a numeric key, such as "3 nodes" or "1 to 5 nodes". It returns
// "" if no run has a value, as with some imported results.
func formatCounts(l *comparison.Workload, key, noun string) string {
	values := slices.DeleteFunc(selection.ValuesOf(l.Runs, key), func(v string) bool { return v == "" || v == "0" })
	switch n := len(values); {
	case n == 0:
		return ""
	case n == 1 && values[0] == "1":
		return "1 " + noun
	case n > 2:
		return values[0] + " to " + values[n-1] + " " + noun + "s"
	}
	return strings.Join(values, " or ") + " " + noun + "s"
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
