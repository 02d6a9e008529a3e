package compose

import (
	"cmp"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// addLaterLead adds the lead at the later of two levels.
func addLaterLead(c *document.Columns[levelsRow], heading string) {
	c.AddNumbers(heading, func(r levelsRow) string {
		_, after := r.leads()
		return after.String()
	})
}

// addLeads adds the lead before and after a change. Unlike a side's own change, it does not depend on the machine.
func addLeads(c *document.Columns[levelsRow]) {
	c.Span("lead", func() {
		c.AddNumbers("before", func(r levelsRow) string {
			before, _ := r.leads()
			return before.String()
		})
		c.AddNumbers("after", func(r levelsRow) string {
			before, after := r.leads()
			if after.ahead == before.ahead {
				return after.factor
			}
			return after.String()
		})
	})
}

// levelLead is the ratio of two sides' levels. It is empty if that is unknown.
type levelLead struct {
	ahead, factor string
	behind        string // only if there are further sides
}

func (l levelLead) String() string {
	return format.If(l.factor != "", l.ahead+" "+l.factor) + format.If(l.behind != "", " over "+l.behind)
}

// leads compares the best of the row's own sides with the best other side, as ranked by their later levels.
func (r levelsRow) leads() (before, after levelLead) {
	if r.Metric.Better == "" || r.Metric.Unit == metric.Fraction {
		return before, after
	}
	own := slices.MinFunc(r.sorted(r.shifts), r.bestFirst)
	var rivals []*history.Shift
	for _, s := range r.sorted(r.shifts) {
		if s != own && own.SharesDates(s) {
			rivals = append(rivals, s.In(s.Line))
		}
	}
	rivals = append(rivals, moreslices.Filter(r.sorted(r.controls), func(s *history.Shift) bool { return r.shifts[s.Line.Series.Side] == nil })...)
	if len(rivals) == 0 {
		return before, after
	}
	rival := slices.MinFunc(rivals, r.bestFirst)
	own = own.In(own.Line)
	leadAt := func(ours, theirs float64) levelLead {
		ratio := finding.Ratio{Value: max(ours/theirs, theirs/ours)}
		if !ratio.Known() {
			return levelLead{}
		}
		ahead, behind := own.Line.Series.Side, rival.Line.Series.Side
		if (ours < theirs) == (r.Metric.Better == metric.Higher) {
			ahead, behind = behind, ahead
		}
		return levelLead{ahead, ratio.Factor(), format.If(len(rivals) > 1, behind)}
	}
	return leadAt(own.Before, rival.Before), leadAt(own.After, rival.After)
}

func (levelsRow) sorted(bySide map[string]*history.Shift) []*history.Shift {
	return slices.SortedFunc(maps.Values(bySide), func(a, b *history.Shift) int { return cmp.Compare(a.Line.Series.Side, b.Line.Series.Side) })
}

func (r levelsRow) bestFirst(a, b *history.Shift) int {
	if r.Metric.Better == metric.Higher {
		return cmp.Compare(b.After, a.After)
	}
	return cmp.Compare(a.After, b.After)
}
