package finding

import (
	"math"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// ledBy returns a case of two sides at a thread count. A lead of 1 is inconclusive.
func ledBy(threads, name string, leader int, lead float64) Case {
	ratio := Ratio{Value: lead, Low: lead / 1.2, High: lead * 1.2, Outcome: Differs}
	if lead == 1 {
		ratio.Outcome = Inconclusive
	}
	return Case{Name: name, Place: []string{threads, name}, Leader: leader, Rivals: []Rival{{Side: 1 - leader, Ratio: ratio}}}
}

func summaryOf(main, elsewhere []Case) *Findings {
	axes := []Axis{{Noun: "threads", Preposition: "with"}, OperationAxis}
	return &Findings{Metric: metric.Of("throughput"), Sides: []string{"alpha", "beta"}, Axes: axes, Cases: main, Elsewhere: elsewhere}
}

func TestAnAnswerClaimsNoMoreThanAllSetupsShow(t *testing.T) {
	const alpha, beta = 0, 1
	both := func(threads string, leader int, lead float64) []Case {
		return []Case{ledBy(threads, Writes, leader, lead), ledBy(threads, Reads, leader, lead)}
	}
	opposed := func(threads string) []Case {
		return []Case{ledBy(threads, Writes, alpha, 2), ledBy(threads, Reads, beta, 3)}
	}
	trend := ledBy("1", Writes, alpha, 2)
	trend.ShowsTrend = true
	trend.Rivals[0].Ratio = Ratio{Value: 2, High: math.Inf(1), Outcome: Inconclusive, TooFew: true}
	for name, c := range map[string]struct {
		main, other      []Case
		first, elsewhere string
	}{
		"everywhere":           {both("64", beta, 2), both("1", beta, 3), "beta is 2.0×", ""},
		"reversed":             {both("64", beta, 2), both("1", alpha, 2), "depends on threads", "alpha leads with 1"},
		"gone elsewhere":       {both("64", beta, 2), both("1", alpha, 1), "beta is 2.0×", ""},
		"only elsewhere":       {both("64", alpha, 1), both("1", beta, 2), InconclusiveWord, "beta leads with 1"},
		"nowhere":              {both("64", alpha, 1), both("1", alpha, 1), InconclusiveWord, ""},
		"by operation":         {opposed("64"), opposed("1"), "depends on the operation", ""},
		"in one of four cases": {both("64", beta, 2), opposed("1"), "depends on threads", "alpha leads with 1 for writes"},
		"in single runs":       {both("64", beta, 2)[:1], []Case{trend}, "beta is 2.0×", "alpha is ahead in single runs with 1"},
	} {
		s := summaryOf(c.main, c.other)
		if first := s.Sentences()[0]; !strings.Contains(first, c.first) {
			t.Errorf("%s: the answer begins with %q, want %q", name, first, c.first)
		}
		if got := s.writer().stateElsewhere(); got != c.elsewhere || !strings.Contains(s.Headline(), got) {
			t.Errorf("%s: other setups are stated as %q in %q, want %q", name, got, s.Headline(), c.elsewhere)
		}
	}
}

func TestTheCostOfAFaultPrecedesTheRanking(t *testing.T) {
	s := summaryOf([]Case{ledBy("10", "kill:leader", 0, 3)}, nil)
	s.Metric = metric.Of("outage")
	s.LostNoWrite = true
	s.Opening = []Quote{Medians{Metric: s.Metric, Results: []QuotedResult{
		{Name: "alpha", Value: 1e9, N: 3},
		{Name: "beta", Value: 3e9, N: 3},
	}}}
	for _, text := range []string{s.Headline(), strings.Join(s.Sentences(), " ")} {
		if cost := strings.Index(text, "3.00 s for beta"); cost < 0 || cost > strings.Index(text, "3.0×") {
			t.Errorf("the outage does not precede the ratio: %s", text)
		}
	}
	if !strings.Contains(s.Sentences()[1], "lost") {
		t.Errorf("the answer omits that no write was lost: %q", s.Sentences())
	}
}

func TestAnUnknownResultHasOneOfTwoWordsAndAReason(t *testing.T) {
	open := Ratio{Value: 1.2, Low: 0.9, High: 1.5, Outcome: Inconclusive}
	with := func(change func(*Ratio)) Ratio {
		r := open
		change(&r)
		return r
	}
	cases := map[Unknown]Ratio{
		{}:                              with(func(r *Ratio) { r.Outcome = Equivalent }),
		{InconclusiveWord, noisy}:       open,
		{InconclusiveWord, ManyTests}:   with(func(r *Ratio) { r.Low = 1.1 }),
		{InconclusiveWord, belowMargin}: with(func(r *Ratio) { r.Small = true }),
		{NotJudgedWord, TooFewRuns}:     with(func(r *Ratio) { r.TooFew = true }),
		{NotJudgedWord, atCeiling}:      with(func(r *Ratio) { r.AtCeiling = true }),
		{NotJudgedWord, tooFewClusters}: {Outcome: Inconclusive, TooFew: true, Clusters: true},
	}
	for _, flaw := range []Flaw{Timeout, NeverBack, NotReplaced, MostlyFailed, ManyFailed, NoOutage, RareOutages, AtTimer, StillImproving} {
		cases[Unknown{NotJudgedWord, string(flaw)}] = with(func(r *Ratio) { r.Flaw = flaw })
	}
	for want, ratio := range cases {
		if got := ratio.Unknown(); got != want || explanations[got.Reason] == "" {
			t.Errorf("%+v is %+v, want %+v with an explanation", ratio, got, want)
		}
	}
}

func TestRepeatsAreAdvisedOnlyForTheStatedReason(t *testing.T) {
	open := func(ratios ...Ratio) (c Case) {
		for _, r := range ratios {
			r.Outcome = Inconclusive
			c.Rivals = append(c.Rivals, Rival{Side: 1, Ratio: r})
		}
		return c
	}
	tooFew := Ratio{TooFew: true, Repeats: 8}
	noisy := Ratio{Repeats: 20}
	flawed := Ratio{Flaw: NeverBack}
	latency := open(flawed)
	latency.Metric = "p99"
	for name, c := range map[string]struct {
		cases []Case
		want  int
	}{
		"too few runs":                    {[]Case{open(tooFew)}, 8},
		"the case that needs the most":    {[]Case{open(tooFew), open(flawed), open(noisy)}, 20},
		"another case has a clear lead":   {[]Case{ledBy("1", Writes, 0, 2), open(noisy)}, 20},
		"a flaw is the stated reason":     {[]Case{open(flawed), open(tooFew)}, 0},
		"another rival has a flaw":        {[]Case{open(noisy, flawed)}, 0},
		"a search ended at its ceiling":   {[]Case{open(Ratio{AtCeiling: true}), open(noisy)}, 0},
		"the flaw has a separate finding": {[]Case{latency, open(noisy)}, 20},
	} {
		got := summaryOf(c.cases, nil).RepeatsNeeded()
		if got != c.want {
			t.Errorf("%s: got %d repeats, want %d", name, got, c.want)
		}
	}
}
