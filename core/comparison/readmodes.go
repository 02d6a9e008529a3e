package comparison

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// readMode is the key whose value is the requested read consistency.
const readMode = "reads"

// aboutFreshness reports whether stale reads are among the workload's primary metrics.
func (l *Workload) aboutFreshness() bool { return l.Answers.Has(metric.StaleReads) }

// concludeReadModes rewrites the conclusion of a comparison of read modes, so that each sentence
// gives a mode's speed together with its stale reads.
func (s *Summary) concludeReadModes(l *Workload) {
	const mostSentences = 6
	d := s.Differences
	if len(s.Ranking) == 0 || !l.aboutFreshness() || !slices.Equal(d.By, []string{readMode}) {
		return
	}
	cells := slices.DeleteFunc(d.Compared(), func(c Compared) bool {
		return c.Table.Name != string(workload.FigureThroughput) || c.Row.Op != sample.OpGet.String() || !c.Primary || !c.Ratio().Known()
	})
	if len(cells) == 0 {
		return
	}
	s.Sentences = nil
	for _, c := range cells[:min(len(cells), mostSentences)] {
		s.Sentences = append(s.Sentences, writer{Summary: s}.readMode(l, c)+".")
	}
	if more := len(cells) - mostSentences; more > 0 {
		s.Sentences = append(s.Sentences, "The tables have "+format.Count(more, "more case")+".")
	}
	s.noteOmitted(l)
	stalest := slices.MaxFunc(cells, func(a, b Compared) int { return byWorst(a.staleReads(a.Side), b.staleReads(b.Side)) })
	s.Headline, s.Brief = writer{Summary: s, bare: true}.readMode(l, stalest), writer{Summary: s}.readMode(l, stalest)+"."
	s.anomaly = metric.StaleReads
}

// staleReads returns the stale reads of one side of a cell's row.
func (c Compared) staleReads(side int) anomalyCase {
	rows := c.Row.samples[side].rows
	name := rows[0].Value(readMode) + " reads"
	if r := rows[0]; r.Setup.Reads == driver.Linearizable && r.reads() != driver.Linearizable {
		name = "reads that were requested as linearizable"
	}
	return anomalyCase{name: name, rows: rows, values: knownValues(metric.StaleReads, rows)}
}

// readMode compares the read mode of a cell with that of the baseline.
func (w writer) readMode(l *Workload, c Compared) string {
	side, baseline, ratios := c.staleReads(c.Side), c.staleReads(0), []Ratio{c.Ratio().Inverse()}
	verb := "are"
	if c.Outcome == Inconclusive {
		verb = "measured"
	}
	text := fmt.Sprintf("%s %s %s as fast as %s%s, and %s", side.name, verb, factors(ratios), baseline.name, w.interval(ratios), side.staleAmong("them"))
	if baseline.worst() > 0 {
		text += "; " + baseline.staleAmong("the "+baseline.name)
	}
	series := selection.Name(w.Keys, c.Row.Values)
	return capitalized(joinNames(nameIf(series != "", "on "+series), nameIf(len(l.Phases) > 1, "in phase "+c.Row.Phase), text))
}

// staleAmong says how many of the named reads are stale. It gives the median, as the tables do,
// unless that would hide the stale reads.
func (c anomalyCase) staleAmong(reads string) string {
	complete := len(c.values) == len(runsOf(c.rows))
	switch median := stats.Summarize(c.values).Value; {
	case c.worst() == 0 && complete:
		return "none of " + reads + " was stale"
	case c.worst() == 0:
		return "it is unknown how many of " + reads + " are stale"
	case median > 0 && complete:
		return metric.Fraction.Format(median) + " of " + reads + " are stale" + oldest(c.rows)
	}
	return "in some runs, " + c.fraction() + " of " + reads + " are stale" + oldest(c.rows)
}
