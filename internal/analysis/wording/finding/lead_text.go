package finding

import (
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// This file states the leads that a chart prints beside its values.

// StateLead names the leader of a case with its lead, as in "etcd 2.0× (1.8–2.1)", or else gives the outcome.
func (c Case) StateLead(leader string) string {
	next := c.Rivals[0].Ratio
	switch {
	case c.Incomparable:
		return "not like for like"
	case c.Outcome() == Differs && next.Known():
		return join(" ", leader, next.Factor()+next.ShortInterval())
	case c.Outcome() == Differs:
		return leader
	case c.Outcome() == Inconclusive:
		return c.Unknown().String()
	case c.Outcome() == NotTested:
		return "fixed rate"
	}
	return string(Equivalent)
}

// HasInterval reports whether the ratio has a confidence interval that is worth showing.
func (r Ratio) HasInterval() bool { return r.Known() && r.Bounded() && !r.TooWide() }

// ShortInterval formats the confidence interval as in " (1.9–2.3)", or returns "" if there is none to show.
func (r Ratio) ShortInterval() string {
	if r.Interval() != "" && !r.TooWide() {
		return " (" + strings.Replace(r.Interval(), " to ", "–", 1) + ")"
	}
	return ""
}

// UnlikeValues explains a lead that is not the ratio of the values beside it, as with many rounds or a missing run.
const UnlikeValues = "A difference compares single runs, so it need not match the values shown"

// Follows reports whether the ratio of a side to its baseline is printed like that of their values, or not at all.
func (r Ratio) Follows(baseline, side float64, better string) bool {
	if r.Flaw != "" || !r.Known() || side == 0 && baseline == 0 {
		return true
	}
	drawn := r
	drawn.Value = side / baseline
	if better == metric.Higher {
		drawn.Value = baseline / side
	}
	if r.Value < 1 {
		return drawn.Inverse().Factor() == r.Inverse().Factor()
	}
	return drawn.Factor() == r.Factor()
}
