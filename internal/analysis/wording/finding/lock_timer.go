package finding

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
)

// TurnRate is how often a side's threads got a lock or a leadership.
type TurnRate struct {
	Side      int
	PerSecond float64
	Timer     time.Duration // the period of the timer that sets this rate, or 0
}

// AtTimer reports whether a timer limits one of the ranked sides, so that the case has rates instead of a lead.
func (c Case) AtTimer() bool { return len(c.Turns) > 0 }

func (p Pair) atTimer() bool { return p.Ratio.Flaw == AtTimer }

// AtTimer reports whether timers are all that keeps the headline from a lead. More repeats would not change that.
func (s *Findings) AtTimer() bool {
	if setups := s.BySetup; len(setups.Stores) == 1 {
		return slices.ContainsFunc(setups.MainPairs(), Pair.atTimer)
	}
	undecided := func(c Case) bool { return c.Outcome() == Inconclusive && !c.AtTimer() }
	return slices.ContainsFunc(s.Cases, Case.AtTimer) && !slices.ContainsFunc(s.Cases, undecided)
}

// StateTimer returns the headline as a sentence if it is about a timer, and otherwise "". It leaves the concerns to
// [Findings.StateConcerns].
func (s *Findings) StateTimer() string {
	if !s.AtTimer() {
		return ""
	}
	plain := *s
	plain.Concerns = Concerns{}
	return plain.Headline() + "."
}

// stateTimer gives the rates and their cause. It leaves the rates of several cases to the table.
func (w writer) stateTimer(f Finding) string {
	var rates []string
	var limited []int
	var period time.Duration
	for _, t := range f.Cases[0].Turns {
		verb := " "
		if rates == nil {
			verb = " reaches "
		}
		rates = append(rates, w.Sides[t.Side]+verb+metric.PerSecond.Format(t.PerSecond)+"/s")
		if t.Timer > 0 {
			limited = append(limited, t.Side)
			period = max(period, t.Timer)
		}
	}
	cause := "a " + format.ExactDuration(period) + " timer limits " + w.nameSides(limited)
	if len(f.Cases) > 1 {
		return cause
	}
	return List(rates) + "; " + cause
}

// stateTimer gives the values at each count, for the stores of pairs that a timer limits.
func (s Scaling) stateTimer(w writer, pairs []Pair) (text string) {
	all := w.BySetup.Stores
	for store, name := range all {
		if len(all) > 1 && !slices.Contains(storesOf(pairs), name) {
			continue
		}
		var values []string
		for _, setup := range s.Setups {
			if e := setup.Results[0].Estimates[store]; e.N > 0 {
				values = append(values, Medians{Metric: w.Metric}.format(QuotedResult{Estimate: e})+" "+s.Dimension.Place(setup.Size[s.Dimension]))
			}
		}
		text = join("; ", text, "a timer limits "+w.StoreNames.Name(name)+", whose "+w.words.Noun+" is "+List(values))
	}
	return text
}
