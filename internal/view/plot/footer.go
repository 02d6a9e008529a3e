package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// useBriefFooter turns a finished figure into a slide, and calls [writeFooter].
func useBriefFooter(f *chart.Figure, drawn *concluded.Workload, stated ...condition.Kind) {
	f.Brief = cmp.Or(f.Brief, &chart.Brief{})
	f.Finding = nil
	writeFooter(f, drawn, stated...)
}

// writeFooter puts the test bed and the dates of the drawn runs into the footer, and their origin into the subtitle.
// The footer omits the `stated` kinds of conditions, because the subtitle already has them.
func writeFooter(f *chart.Figure, drawn *concluded.Workload, stated ...condition.Kind) {
	for _, text := range []string{condition.StateOrigin(drawn.Runs), condition.StateFailover(drawn.Runs)} {
		if text != "" { // it may begin with a store's name, which keeps its case
			f.Subtitle = strings.TrimSpace(asSentence(f.Subtitle) + " " + text)
			f.SubtitleMarks = append(f.SubtitleMarks, text)
		}
	}
	conditions := condition.Of(drawn)
	f.Conditions = conditions.Footer(stated...)
	f.Essentials = conditions.Essential().Sentences()
	for _, text := range conditions.Essential().Only(condition.Reads).Sentences() {
		const maxLength = 60 // the sentence gets long if each store has its own read mode
		if len(text) > maxLength {
			setWording(f, text, "Some reads can be stale.")
		}
	}
	f.SubtitleMarks = append(f.SubtitleMarks, asSentence(conditions.Phrase(condition.Emulated)))
	dates := condition.Dates(drawn)
	if dates != "" {
		f.SlideFooter = append(f.SlideFooter, "The runs are from "+dates+".")
	}
	isEmpty := func(text string) bool { return text == "" }
	f.SlideFooter = slices.DeleteFunc(f.SlideFooter, isEmpty)
	f.Notes = slices.DeleteFunc(f.Notes, isEmpty)
}

// addNotes adds each clause to the notes as a sentence. It capitalizes them, so none may begin with a store's name.
func addNotes(f *chart.Figure, clauses ...string) {
	f.Notes = append(f.Notes, moreslices.Map(clauses, asSentence)...)
}

// setWording makes the picture show `sentence` in place of `text`. See [chart.Figure.Wordings].
func setWording(f *chart.Figure, text, sentence string) {
	if f.Wordings == nil {
		f.Wordings = map[string]string{}
	}
	f.Wordings[text] = sentence
}

// describeAverages says how the runs were combined.
func (k Kind) describeAverages(f chart.Figure, drawn *concluded.Workload) string {
	isOfReuse := func(c comparison.Caveat) bool { return c.Code == warning.ReusedClusters.Code }
	if f.Single() && slices.ContainsFunc(drawn.Caveats, isOfReuse) { // the runs on one cluster count as one value
		return "Each value is from " + runsPerSeries(drawn) + " on one cluster."
	}
	if f.Single() || len(drawn.Runs) == len(drawn.Series) {
		return "Each value is from one run."
	}
	return asSentence(k.averagesIn(f, drawn).Plural() + " of " + countRuns(drawn))
}

// countRuns is like runsPerSeries, but if the series with a single run are exactly those of one cluster size, it
// names that size, as in "6 runs; on 5 nodes, one run".
func countRuns(w *concluded.Workload) string {
	i := slices.IndexFunc(w.Series, func(s *comparison.Series) bool { return s.Runs == 1 })
	if i < 0 {
		return runsPerSeries(w)
	}
	nodes := w.Series[i].Rows[0].Nodes
	for _, s := range w.Series {
		ranOnce := s.Runs == 1
		hasThatSize := s.Rows[0].Nodes == nodes
		if ranOnce != hasThatSize {
			return runsPerSeries(w)
		}
	}
	repeated := w.Copy()
	repeated.Series = moreslices.Filter(w.Series, func(s *comparison.Series) bool { return s.Runs != 1 })
	return runsPerSeries(repeated) + "; on " + format.Count(nodes, "node") + ", one run"
}

// averagesIn returns the kinds of average that a figure shows. If its marks hold no estimates, the throughputs stand in for them.
func (k Kind) averagesIn(f chart.Figure, w *concluded.Workload) stats.AverageKinds {
	lacksEstimates := k.Name == "cdf" || k.Name == "grid" || (k.Name == "verdict" && f.Tables == nil)
	if !lacksEstimates {
		return stats.AverageKindsOf(f.Estimates()...)
	}
	kinds := stats.AverageKindsOf()
	for _, s := range w.Series {
		for _, o := range s.Operations {
			kinds.Add(o.Throughput)
		}
	}
	return kinds
}

// runsPerSeries formats the number of runs in a series, as in "6 runs" or "4 to 6 runs".
func runsPerSeries(w *concluded.Workload) string {
	var counts []int
	for _, s := range w.Series {
		counts = append(counts, s.Runs)
	}
	return countRange(counts, "run")
}
