package history

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
)

// describe takes the sentences from the list of changes.
func (t *ResultTable) describe(h *History) {
	t.rowOf = map[int64]int{}
	for i, row := range t.Rows {
		for _, id := range row.Runs {
			t.rowOf[id] = i
		}
	}
	t.seriesOf = map[int64]*Series{}
	covered := map[*Series]bool{}
	for _, s := range h.Series {
		for _, p := range s.Points {
			for _, r := range p.Runs {
				if _, has := t.rowOf[r.ID]; has {
					t.seriesOf[r.ID] = s
					covered[s] = true
				}
			}
		}
	}
	t.List = h.List(func(l *Line) bool { return covered[l.Series] })
	for _, l := range t.List.Lines {
		if l.lastTested > 0 {
			t.lastTested = max(t.lastTested, t.rowOf[l.Series.Points[l.lastTested].Runs[0].ID])
		}
	}
	t.Headline = t.List.Headline
	t.Sentences = []string{t.Headline + "."}
	for _, e := range t.List.Entries[min(1, len(t.List.Entries)):] {
		t.Sentences = append(t.Sentences, e.Claims[0].Sentence+".")
	}
	t.SincePrevious = t.Sentences[0]
	if t.NewestChange() >= 0 {
		t.SincePrevious = t.List.Entries[t.NewestChange()].Claims[0].Sentence + "."
	}
	if t.Tested() && t.lastTested < len(t.Rows)-1 {
		t.SincePrevious = "This result is not compared with earlier ones, because it is invalid, has too few runs, or has no control on a new machine."
	}
}

// NewestChange returns the index of the first entry that began with the newest result, or -1.
func (t *ResultTable) NewestChange() int {
	if !t.Changed() {
		return -1
	}
	return slices.IndexFunc(t.List.Entries, func(e Entry) bool { return !e.Time.Before(t.Newest().Started) })
}

func listChanges(changes []Recorded) string {
	const maxChanges = 2
	var texts []string
	for _, r := range changes[:min(len(changes), maxChanges)] {
		texts = append(texts, r.Text)
	}
	if len(changes) > maxChanges {
		texts = append(texts, "more changed")
	}
	return finding.List(texts)
}

// ValueHeading names the values of an operation in a table or on an axis, as in "writes/s".
func ValueHeading(m metric.Metric, op Operation) string {
	if m.Group == metric.Throughput {
		return op.Name + "/s"
	}
	return op.Name + " " + m.Heading
}
