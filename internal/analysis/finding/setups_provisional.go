package finding

import "cmp"

// Provisional returns the ratio behind the headline as measured so far, whether or not it is decided.
// Among several stores, it compares the first with the second.
func (s *Summary) Provisional() string {
	if results, ranked := s.Claim.(Results); ranked && len(results.Cases) > 0 && !s.Incomparable {
		return cmp.Or(s.writer().stateMeasuredLead(scoped{cases: results.Cases, all: results.Cases}), s.Headline())
	}
	claim := s.Setups()
	if len(claim.Stores) < 2 {
		return s.Headline()
	}
	text := s.writer().stateProvisional(claim.MainSetup())
	if text == "" {
		return s.Headline()
	}
	if claim.Sharing != nil {
		text += prefix("; "+claim.Sharing.Settings+", ", s.writer().stateProvisional(claim.Sharing.Setup))
	}
	return text
}

// stateProvisional returns a clause for each result of a setup, or "" if some result gives no order.
func (w writer) stateProvisional(setup Setup) (text string) {
	for _, r := range setup.Results {
		if r.Case == nil || r.Case.Incomparable || flaw(*r.Case) != "" || len(setup.Results) > 1 && !setup.SplitsWritesAndReads() {
			return ""
		}
		w.bare = r.Case.Rivals[0].Ratio.lacksRepeats()
		text = join("; ", text, w.stateLead(Finding{Cases: []Case{*r.Case}})+prefix(" for ", r.Name))
	}
	return text
}
