package finding

// The two words for a result that is not known. They are those of a gate.
const (
	InconclusiveWord = "inconclusive" // it was tested, and the test decided nothing
	NotJudgedWord    = "not judged"   // it could not be tested, or its values cannot give a lead
)

// The reasons for an [Unknown], apart from a [Flaw].
const (
	TooFewRuns     = "too few runs"
	tooFewClusters = "too few clusters"
	atCeiling      = "search at its ceiling"
	ManyTests      = "many tests"
	belowMargin    = "within the margin"
	noisy          = ""
)

// explanations word each reason for a sentence, which has more room than a cell.
var explanations = map[string]string{
	TooFewRuns:             "there are too few runs",
	tooFewClusters:         "there are too few clusters",
	atCeiling:              "the search's ceiling is too low",
	ManyTests:              "so many tests could show it by chance",
	belowMargin:            "the difference may be within the margin",
	noisy:                  "the runs vary too much",
	string(Timeout):        "an outage reflects benchctl's timeout",
	string(NeverBack):      "a side never came back",
	string(NotReplaced):    "a side did not fail over",
	string(MostlyFailed):   "a side's requests mostly failed",
	string(ManyFailed):     "over 1 % failed on the faster side",
	string(NoOutage):       "the fault never stopped all writes",
	string(RareOutages):    "a side's median hides its outages",
	string(AtTimer):        "a timer limits a side's locks",
	string(StillImproving): "a side was still improving",
}

// Unknown says why a comparison has no verdict. The zero value means that it has one.
type Unknown struct {
	Word   string
	Reason string // empty if the confidence interval includes equality, and so shows the reason
}

// String returns the text of a cell, such as "not judged (too few runs)".
func (u Unknown) String() string {
	if u.Reason == "" {
		return u.Word
	}
	return u.Word + " (" + u.Reason + ")"
}

// Unknown returns why the ratio has no verdict. Every view words that with it.
func (r Ratio) Unknown() Unknown {
	switch {
	case r.Flaw != "":
		return Unknown{NotJudgedWord, string(r.Flaw)}
	case r.Outcome != Inconclusive:
		return Unknown{}
	case r.AtCeiling:
		return Unknown{NotJudgedWord, atCeiling}
	case r.TooFew && r.Clusters:
		return Unknown{NotJudgedWord, tooFewClusters}
	case r.TooFew:
		return Unknown{NotJudgedWord, TooFewRuns}
	case r.Small:
		return Unknown{InconclusiveWord, belowMargin}
	case r.Low > 1 || r.High < 1:
		return Unknown{InconclusiveWord, ManyTests}
	}
	return Unknown{InconclusiveWord, noisy}
}

// NoLead stands in place of a lead that the flaw withholds.
func (f Flaw) NoLead() string { return Ratio{Flaw: f}.Unknown().String() }

// openRatio returns the ratio that explains why the case has no clear leader. A rival that was not judged decides before
// one that is inconclusive.
func (c Case) openRatio() (open Ratio) {
	for _, rival := range c.Rivals {
		word := open.Unknown().Word
		if word == "" || word != NotJudgedWord && rival.Ratio.Unknown().Word == NotJudgedWord {
			open = rival.Ratio
		}
	}
	return open
}

// Unknown returns why the case has no clear leader.
func (c Case) Unknown() Unknown {
	u := c.openRatio().Unknown()
	if u.Word == "" && c.Outcome() == Inconclusive { // the order of several sides is circular
		u.Word = InconclusiveWord
	}
	return u
}

// WhyUndecided says in a few words why the side that comes first has no clear lead.
func (c Case) WhyUndecided() string {
	switch unknown := c.Unknown(); unknown.Word {
	case "":
		return string(c.Outcome())
	case NotJudgedWord:
		return unknown.Reason
	}
	return InconclusiveWord
}
