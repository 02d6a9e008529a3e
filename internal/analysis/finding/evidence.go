package finding

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// This file states the ratios that a slide shows as the evidence for its title.

// MainLatency compares the latency of the stores in the main setup.
type MainLatency struct {
	Metric metric.Metric
	Setup  Setup // a result without a case may lack its estimates
}

// OfLatency returns the summary that claims only [Setups.Latency], or nil.
func (s *Summary) OfLatency() *Summary {
	claim, _ := s.Claim.(Setups)
	if claim.Latency == nil {
		return nil
	}
	own := *s
	own.Metric = claim.Latency.Metric
	own.Claim = Setups{Stores: claim.Stores, All: []Setup{claim.Latency.Setup}}
	own.Concerns = Concerns{}
	return &own
}

// LatencyTitle states the claim of a summary from [Summary.OfLatency]. It names a winner, or says that there is none.
func (s *Summary) LatencyTitle() string {
	claim, _ := s.Claim.(Setups)
	title := claim.MainSetup().Title(s)
	for _, r := range claim.MainSetup().Results {
		if r.Case != nil && r.Case.Incomplete {
			title += "; some stores have no value"
			break
		}
	}
	return s.Title(s.noteMemory(title))
}

// HasInterval reports whether the ratio has a confidence interval that is worth showing.
func (r Ratio) HasInterval() bool { return r.Known() && r.Bounded() && !r.TooWide() }

// StateRival states the ratio between the first side of a case and a rival, with its confidence interval.
// Only the outcome says whether that is a lead, because it allows for the other tests.
func (s *Summary) StateRival(c Case, rival Rival) string {
	w := s.writer()
	w.bare = !rival.Ratio.HasInterval()
	ahead, behind := s.Sides[c.Leader], s.Sides[rival.Side]
	r := rival.Ratio
	if r.Value < 1 {
		ahead, behind = behind, ahead
		r = r.Inverse()
	}
	switch r.Outcome {
	case Differs:
		return ahead + " " + w.words.Verb + " " + w.compareWith(behind, r)
	case Equivalent:
		return "tied: " + ahead + " measured " + w.compareWith(behind, r)
	}
	return "no clear lead: " + ahead + " measured " + w.compareWith(behind, r)
}

// FormatInterval formats the confidence interval of [Scaling.FormatGain], as in "95 % CI 44 to 61 %". It
// returns "" if there is none.
func (s Scaling) FormatInterval(of *Summary, p Pair) string {
	gain := s.gain(of, p)
	if !gain.HasInterval() {
		return ""
	}
	interval := gain.Interval()
	if s.inPercent(of) {
		interval = strings.TrimSuffix(formatFraction(Ratio{Value: gain.Low}), " %") + " to " + formatFraction(Ratio{Value: gain.High})
	}
	return fmt.Sprintf("%s CI %s", format.Confidence(gain.Confidence), interval)
}
