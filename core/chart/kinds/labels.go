package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/transport"
)

// legend returns the legend entries for a workload's series.
func legend(l *comparison.Workload) []chart.Series {
	names := make([]chart.Series, len(l.Series))
	v := variantsOf(l, l.Keys)
	for i, s := range l.Series {
		names[i] = v.series(s.Rows[0].Run, l.Keys, s.Values)
	}
	return names
}

// words returns the components of a series name, one for each key.
func words(keys, values []string) []string {
	words := make([]string, len(keys))
	for i := range keys {
		if keys[i] == transport.SharingKey && values[i] != transport.NoSharing {
			words[i] = transport.DescribeSharing(values[i])
		} else if !transport.OmitsSharing(keys, values, i) {
			words[i] = selection.Name(keys[i:i+1], values[i:i+1])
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
func keyLabel(l *comparison.Workload, key string) string {
	if key == "threads" || key == "nodes" {
		return key
	}
	if name, isParam := strings.CutPrefix(key, selection.ParamPrefix); isParam {
		return cmp.Or(l.Params[name].Help, name)
	}
	return strings.TrimPrefix(keyPhrase(key), "the ")
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }

func setupLabel(s finding.Setup) string {
	size := selection.Name([]string{"nodes", "threads"}, []string{s.Size[finding.Nodes], s.Size[finding.Threads]})
	return joinWords(size, strings.TrimPrefix(s.Settings, "with "))
}

// joinWords joins the non-empty words with commas.
func joinWords(words ...string) string { return chart.Series{Words: words}.Name() }

// nameOperations names the operations of a panel, as in "writes" or "local reads". It names them one by one
// if other panels have writes or reads too. A part without an operation stands for its phase.
func (b *briefing) nameOperations(of workload.Figure, parts []comparison.Part) (title string, plural bool) {
	var names []string
	all := b.l.Parts
	if of == b.primary && len(b.source.bySeries) > 0 { // these results omit the operations that are only background load
		all = b.l.Answering()
	}
	for _, p := range all {
		covers := func(own comparison.Part) bool {
			ofPhase := own.Op == "" || metric.Of(of).Scope == metric.Phase
			return own.Phase == p.Phase && (own.Group == "" || own.Group == p.Group) && (own.Op == p.Op || ofPhase && p.Op != sample.OpWatch.String())
		}
		access := finding.AccessOf(p.Op)
		alike := func(other comparison.Part) bool { return other != p && finding.AccessOf(other.Op) == access }
		switch {
		case !slices.ContainsFunc(parts, covers):
		case access == "" || p.Group != "" || slices.ContainsFunc(all, alike):
			names = append(names, p.Name)
			plural = false
		default:
			names = append(names, phrase.If(access == finding.Reads, condition.ReadMode(b.shown.Runs))+access)
			plural = true
		}
	}
	const mostNamed = 3
	if len(names) == 0 || len(parts) == 1 && (len(names) > mostNamed || parts[0].Group != "") {
		return parts[0].Name, false
	}
	return finding.List(names), plural
}
