package results_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/view/compose"
)

// These laws read the findings as a person would, and check them against the table below them.

var (
	anyRatio = regexp.MustCompile(`[0-9]×`)
	// statedPair matches "s0 is 2.0× as fast as s1", also with other verbs, a range or a lower bound.
	statedPair = regexp.MustCompile(`(s\d) (?:is|has|sustains|resumes writes) (?:at least )?([0-9.,]+×)(?: to [0-9.,]+×)? [^×,;:]*?(s\d|runner-up|,|;|$)`)
	statedGain = regexp.MustCompile(`2 threads give ([0-9.,]+×)`)
)

// tableRatio is a row of the table below the findings.
type tableRatio struct {
	ahead, behind, factor string
	value                 float64
	significant           bool
}

// tableOf returns the ratios of a summary, and the text of the tables that a report shows for them.
func tableOf(c *concluded.Comparison) (ratios []tableRatio, text string) {
	s := c.Workloads[0].Summary
	add := func(ahead, behind string, r finding.Ratio) {
		ratios = append(ratios, tableRatio{ahead, behind, r.Factor(), r.Value, r.Behind()})
	}
	rankings := s.Ranking
	if claim := s.Findings.BySetup; claim.All != nil {
		rankings = moreslices.Filter(s.Setups, func(r summary.Ranking) bool { return r.Main })
		for _, scaling := range claim.Scalings {
			for _, p := range scaling.Pairs {
				higher, lower := scaling.Dimension.Name(p.Ahead), scaling.Dimension.Name(p.Behind)
				if s.Metric.Better == "lower" { // the finding gives the ratio of the values
					higher, lower = lower, higher
				}
				inverse := p.Ratio.Inverse()
				ratios = append(ratios, tableRatio{higher, lower, p.Ratio.Factor(), p.Ratio.Value, p.Ratio.Behind()})
				ratios = append(ratios, tableRatio{lower, higher, inverse.Factor(), inverse.Value, false})
			}
		}
	}
	for _, r := range rankings {
		for _, e := range r.Entries {
			if e.Ratio != nil {
				add(e.Versus, e.Side, *e.Ratio)
			}
		}
		for _, rivalry := range r.Pairs {
			add(rivalry.Versus, rivalry.Side, rivalry.Ratio)
		}
	}
	var out strings.Builder
	_ = compose.Printer{}.Print(&out, c) // a Builder never fails
	text = out.String()
	for _, sentence := range s.Sentences {
		text = strings.ReplaceAll(text, sentence, "")
	}
	return ratios, text
}

// checkClaims returns the number of ratios that a finding claims, and an error if the table
// does not support one of them.
func checkClaims(text string, ratios []tableRatio, table string) (claims int, err error) {
	expect := func(ahead, behind string, significant bool, matches func(tableRatio) bool) {
		claims++
		supports := func(r tableRatio) bool {
			named := strings.HasPrefix(behind, "s") || strings.Contains(behind, "thread")
			return r.ahead == ahead && (r.behind == behind || !named) && (r.significant || !significant) && matches(r)
		}
		if !slices.ContainsFunc(ratios, supports) {
			err = fmt.Errorf("no ratio supports the lead of %s over %s", ahead, behind)
		}
	}
	shown := func(factor string) func(tableRatio) bool {
		// The table compares each store only with the baseline.
		return func(r tableRatio) bool {
			hasRow := r.ahead == storeNames[0] || r.behind == storeNames[0]
			return r.factor == factor && (strings.Contains(table, factor) || !r.significant || !hasRow)
		}
	}
	measured := strings.Contains(text, "As measured")
	for _, m := range statedPair.FindAllStringSubmatch(text, -1) {
		if !strings.Contains(m[0], "× worse") {
			expect(m[1], m[3], !measured, shown(m[2]))
		}
	}
	// The finding on threads gives the range of the measured ratios, significant or not.
	for _, m := range statedGain.FindAllStringSubmatch(text, -1) {
		expect("2 threads", "1 thread", false, func(r tableRatio) bool { return r.factor == m[1] })
	}
	return claims, err
}

func TestLawFindingsAgreeWithTheirTable(t *testing.T) {
	checked := 0
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		drawn := drawContest(r, len(storeNames))
		c := drawn.compare(t)
		s := c.Workloads[0].Summary
		ratios, table := tableOf(c)
		for _, text := range append([]string{s.Headline}, s.Sentences...) {
			if n := len(anyRatio.FindAllString(text, -1)); n > 2 {
				r.Fatalf("%d ratios in %q", n, text)
			}
			claims, err := checkClaims(strings.TrimSuffix(text, "."), ratios, table)
			if err != nil {
				r.Fatalf("%q: %v\n%v\n%s", text, err, ratios, table)
			}
			checked += claims
		}
		for a := range drawn.Slowdowns {
			for b := range a {
				paired := func(r tableRatio) bool {
					return r.ahead == storeNames[a] && r.behind == storeNames[b] || r.ahead == storeNames[b] && r.behind == storeNames[a]
				}
				if len(ratios) > 0 && !slices.ContainsFunc(ratios, paired) {
					r.Fatalf("the table lacks %s against %s: %s", storeNames[a], storeNames[b], table)
				}
			}
		}
	})
	if checked == 0 {
		t.Error("no claim was recognized, so the patterns are out of date")
	}
}
