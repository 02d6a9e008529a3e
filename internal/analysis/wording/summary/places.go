package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file says where each case was measured, so that a sentence can name it.

// placer gives each case its place on the axes along which the cases of a table differ.
type placer struct {
	axes   []finding.Axis
	values []func(Ranking) string
}

func newPlacer(d *difference.Differences) (p placer) {
	add := func(axis finding.Axis, value func(Ranking) string) {
		p.axes = append(p.axes, axis)
		p.values = append(p.values, value)
	}
	emulated := moreslices.Filter(emulatedKeys(d.Workload), func(key string) bool { return slices.Contains(d.Keys, key) })
	if len(emulated) > 0 {
		add(finding.Axis{Noun: "the hardware"}, func(r Ranking) string {
			return targetcheck.AxesOf(emulated, r.firstRun()).Name(r.firstRun().Latencies())
		})
	}
	names := storename.Of(d.Workload.Runs)
	for _, key := range difference.WithoutKeys(d.Keys, emulated...) {
		add(axisOf(key), func(r Ranking) string { return nameValue(names, key, r.firstRun()) })
	}
	add(finding.GroupAxis, func(r Ranking) string { return r.Group })
	add(finding.OperationAxis, func(r Ranking) string { return r.Name })
	return p
}

func axisOf(key string) finding.Axis {
	switch key {
	case "store":
		return finding.Axis{Noun: "the store", Preposition: "for"}
	case "nodes":
		return finding.Axis{Noun: "the number of nodes", Preposition: "on"}
	case "threads":
		return finding.Axis{Noun: "the number of threads", Preposition: "with"}
	case dimension.SharingKey:
		return finding.ConnectionsAxis
	}
	return finding.Axis{Noun: selection.Short(key), Preposition: "with"}
}

func nameValue(names storename.Names, key string, r *comparison.ComparedRun) string {
	switch {
	case key == dimension.SharingKey && r.SharesConnections():
		return dimension.DescribeSharing(r.Value(key))
	case key == dimension.SharingKey:
		return "separate connections"
	}
	keys := []string{key}
	return cmp.Or(selection.Name(keys, names.Values(keys, []string{r.Value(key)})), selection.Short(key)+" unset")
}

// caseOf converts a ranking, and places it.
func (p placer) caseOf(r Ranking) finding.Case {
	c := r.asCase()
	c.ShowsTrend = r.firstRun().ShowsTrend
	for _, value := range p.values {
		c.Place = append(c.Place, value(r))
	}
	return c
}

func (r Ranking) firstRun() *comparison.ComparedRun {
	return r.Row.Samples[r.Entries[0].SideIndex].Rows[0].ComparedRun
}

// splitTrend separates the rankings at the default value of a workload's sweep from those of the other values,
// which ran only once. Without the default value, all rankings decide.
func splitTrend(all []Ranking) (deciding, trend []Ranking) {
	for _, r := range all {
		if r.firstRun().ShowsTrend {
			trend = append(trend, r)
		} else {
			deciding = append(deciding, r)
		}
	}
	if len(deciding) == 0 {
		return trend, nil
	}
	return deciding, trend
}

// nameSwept names the value of a workload's sweep that some rankings share, as in "with 10 threads", or returns "".
func nameSwept(w *comparison.Workload, claimed []Ranking) string {
	if w.Answers.Over == "" || !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.ShowsTrend }) {
		return ""
	}
	key := w.Answers.Over
	if key != workload.OverThreads {
		key = selection.ParamPrefix + key
	}
	runs := moreslices.Map(claimed, Ranking.firstRun)
	values := selection.ValuesOf(runs, key)
	if len(values) != 1 {
		return ""
	}
	return "with " + selection.Name([]string{key}, values)
}
