package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// missing lists the results that are absent from a chart, grouped by reason.
type missing struct {
	sparse    []string // percentiles for which only some series have enough samples
	few       []string // too few samples for a percentile
	failed    []string // no operation succeeded
	unstarted []string // no thread executed the operation
	unsaid    []string // the imported source does not provide it
	endless   []string // the outage or recovery did not end
	absent    []string // for any other reason
}

// add records that a metric is absent from every series for one part. It skips searches
// that found no rate, which have their own warning.
func (m *missing) add(w *concluded.Workload, f workload.MetricName, of comparison.Part) {
	name, group := shortLabel(f)+" of "+of.Name, groupOf(f)
	searched := func(s *comparison.Series) bool { return s.Phase(of.Phase).Searches > 0 }
	switch {
	case group == metric.Search && slices.ContainsFunc(w.Series, searched):
	case f.OfFaults() && !slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return s.Fault(of).Unmeasured(string(f)) != "" }):
		m.endless = append(m.endless, name)
	case group == metric.Throughput, group == metric.PerThread:
		m.unstarted = append(m.unstarted, name)
	case group == metric.Latency, group == metric.ServiceTime:
		m.latency(w, name, of)
	default:
		m.absent = append(m.absent, name)
	}
}

// addSparse records a percentile that is drawn for a part, if some series has too few samples
// for it.
func (m *missing) addSparse(w *concluded.Workload, f workload.MetricName, of comparison.Part) {
	lacks := func(s *comparison.Series) bool { return hasSamples(s, of) && s.Answer(f, of).N == 0 }
	if f.OfLatency() && !slices.Contains(m.sparse, shortLabel(f)) && slices.ContainsFunc(w.Series, lacks) {
		m.sparse = append(m.sparse, shortLabel(f))
	}
}

// hasSamples reports whether benchctl measured latencies of a part, so that only their number can prevent a percentile.
func hasSamples(s *comparison.Series, of comparison.Part) bool {
	o := s.Operation(of)
	isImported := func(r *comparison.Row) bool { return r.Origin != nil }
	return o != nil && o.Succeeded() && s.Phase(of.Phase).Searches == 0 && !slices.ContainsFunc(o.Rows, isImported)
}

const tooFewSamples = "too few samples"

// isSparse reports whether a series, which may be nil, lacks a value because it has too few samples.
func (v panelValues) isSparse(s *comparison.Series) bool {
	return v.figure.OfLatency() && s != nil && v.of(s).N == 0 && hasSamples(s, v.part)
}

// latency records that no series has the named latency result for a part.
func (m *missing) latency(w *concluded.Workload, name string, of comparison.Part) {
	succeeded, measured := false, false
	for _, s := range w.Series {
		if o := s.Operation(of); o != nil {
			succeeded = succeeded || o.Succeeded()
			measured = measured || slices.ContainsFunc(o.Rows, func(r *comparison.Row) bool { return r.Origin == nil })
		}
	}
	switch {
	case !measured:
		m.unsaid = append(m.unsaid, name)
	case succeeded:
		m.few = append(m.few, name)
	default:
		m.failed = append(m.failed, name)
	}
}

// lines returns one caption line per reason.
func (m *missing) lines() []string {
	var lines []string
	if len(m.sparse) > 0 {
		lines = append(lines, "missing points: too few samples for "+strings.Join(m.sparse, ", "))
	}
	say := func(of []string, why string) {
		if len(of) > 0 {
			lines = append(lines, strings.Join(of, ", ")+why)
		}
	}
	say(m.few, ": too few samples in some runs")
	say(m.failed, ": no operation succeeded in any run")
	say(m.unsaid, ": unknown for imported results")
	say(m.endless, ": did not finish in some runs")
	say(m.absent, ": not every run has a value")
	say(m.unstarted, ": no selected operation was executed in any run")
	return lines
}

// emptySeriesNotes returns caption lines that name the series in which no operation succeeded, and any
// other series without a value.
func emptySeriesNotes(w *concluded.Workload, all, empty []chart.Series) []string {
	var failed, others []string
	succeeded := succeededSeries(w)
	isEmpty := map[string]bool{}
	for _, s := range empty {
		isEmpty[idOf(s.Words)] = true
	}
	for _, s := range all {
		switch {
		case !succeeded.include(s.Words):
			failed = append(failed, s.Name())
		case isEmpty[idOf(s.Words)]:
			others = append(others, s.Name())
		}
	}
	var lines []string
	if len(failed) > 0 && len(failed) < len(all) { // if all series failed, the warnings already say so
		lines = append(lines, noSuccess+strings.Join(failed, "; "))
	}
	if len(others) > 0 {
		lines = append(lines, "no value was measured for "+strings.Join(others, "; "))
	}
	return lines
}

// noSuccess starts the note that names the series in which no operation succeeded.
const noSuccess = "no operation succeeded in any run of "

func anySucceeded(s *comparison.Series) bool {
	return slices.ContainsFunc(s.Operations, func(o comparison.Operation) bool { return o.Succeeded() })
}

// wordIndex maps each word to the series names that contain it. The empty word maps to all
// names.
type wordIndex map[string][][]string

// succeededSeries indexes the series in which any operation succeeded.
func succeededSeries(w *concluded.Workload) wordIndex {
	index := wordIndex{}
	for _, s := range w.Series {
		if anySucceeded(s) {
			name := append(words(w.Names, w.Keys, s.Values), "")
			for _, word := range name {
				index[word] = append(index[word], name)
			}
		}
	}
	return index
}

// include reports whether the name of any series has all of the words.
func (index wordIndex) include(words []string) bool {
	candidates := index[""]
	for _, word := range words {
		if len(index[word]) < len(candidates) {
			candidates = index[word]
		}
	}
	return slices.ContainsFunc(candidates, func(name []string) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(name, word) })
	})
}

func shortLabel(f workload.MetricName) string { return metric.Of(f).Short }

// withoutSamples explains why a chart of single requests is empty, if all its runs are imported.
func withoutSamples(runs []*comparison.ComparedRun) []string {
	if slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.Origin == nil }) {
		return nil
	}
	return []string{"imported results have no samples"}
}
