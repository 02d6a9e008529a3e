package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func legend(w *concluded.Workload) []chart.Series {
	names := make([]chart.Series, len(w.Series))
	v := variantsOf(w, w.Keys)
	for i, s := range w.Series {
		names[i] = v.series(s.Rows[0].ComparedRun, w.Keys, s.Values)
	}
	return names
}

// words returns the components of a series name, one for each key.
func words(names storename.Names, keys, values []string) []string {
	words := make([]string, len(keys))
	for i := range keys {
		if keys[i] == dimension.SharingKey && values[i] != dimension.NoSharing {
			words[i] = dimension.DescribeSharing(values[i])
		} else if !dimension.OmitsSharing(keys, values, i) {
			words[i] = comparison.LabelOfValue(names, keys[i], values[i])
		}
	}
	return words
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
func keyLabel(w *concluded.Workload, key string) string {
	if key == "threads" || key == "nodes" {
		return key
	}
	if name, isParam := strings.CutPrefix(key, selection.ParamPrefix); isParam {
		return cmp.Or(w.Params[name].Help, name)
	}
	return strings.TrimPrefix(keyPhrase(key), "the ")
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }

// joinWords joins the non-empty words with commas.
func joinWords(words ...string) string { return chart.Series{Words: words}.Name() }

// nameOperations names the operations of a panel, as in "writes", "local reads" or, for a rate, "locks". It lists
// them as the workload does if one has no such noun, for example because other panels have writes too. A part
// without an operation stands for its phase.
func (b *builder) nameOperations(of workload.MetricName, own comparison.Part) (title string, plural bool) {
	all := b.workload.Parts
	if string(of) == b.workload.Primary().Name && setupsOf(b.workload) != nil { // these results omit the operations that are only background load
		all = withAllOperations(b.workload).Answering()
	}
	counted := b.workload.Counted()
	ofPhase := own.Op == "" || metric.Of(of).Scope == metric.Phase
	var names, nouns []string
	for _, p := range all {
		inScope := own.Phase == p.Phase && (own.Group == "" || own.Group == p.Group)
		included := own.Op == p.Op
		if ofPhase {
			included = slices.Contains(counted, p)
		}
		if inScope && included {
			names = append(names, p.Name)
			nouns = append(nouns, b.pluralOf(of, p, all))
		}
	}
	const maxNamed = 3
	switch {
	case len(names) == 0 || own.Group != "":
		return own.Name, false
	case len(names) > maxNamed && isThroughput(of) && len(b.workload.Phases) == 1:
		return "requests", true
	case len(names) > maxNamed:
		return own.Name, false
	case slices.Contains(nouns, ""):
		return finding.List(names), false
	}
	return finding.List(nouns), true
}

// pluralOf returns the noun that tells an operation from all others, or "".
func (b *builder) pluralOf(of workload.MetricName, p comparison.Part, all []comparison.Part) string {
	access := finding.AccessOf(p.Op)
	alike := func(other comparison.Part) bool { return other != p && finding.SharesAccess(p.Op, other.Op) }
	switch {
	case access == "":
		if !isThroughput(of) {
			return ""
		}
		return metric.OpPlural(p.Name)
	case p.Group != "" || slices.ContainsFunc(all, alike):
		return ""
	}
	return format.If(access == finding.Reads, condition.ReadMode(b.shown.Runs)) + access
}
