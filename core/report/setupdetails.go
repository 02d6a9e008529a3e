package report

import (
	"cmp"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// addTopics gives each finding about several setups its topic.
func (c *Conclusion) addTopics(s *comparison.Summary) {
	c.Findings = nil
	for _, st := range finding.Of(s).Statements() {
		last := len(c.Findings) - 1
		if last >= 0 && (st.Topic == "" || st.Topic == c.Findings[last].Topic) {
			c.Findings[last].Text += " " + st.Text
		} else {
			c.Findings = append(c.Findings, Finding{Topic: st.Topic, Text: st.Text})
		}
	}
	c.Findings = append(c.Findings, Finding{Topic: "Guarantees", Text: s.Guarantees})
	if len(s.Invalid) > 0 {
		c.Findings[0].Text = asInvalid(c.Findings[0].Text)
	}
}

// setupDetails returns the tables with every ratio behind the findings about setups. It returns
// nothing for other findings.
func setupDetails(s *comparison.Summary) (tables []Named) {
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	bySetup := *s
	bySetup.Ranking = s.Setups
	if len(s.Setups) > 0 {
		tables = append(tables, rankingTable(&bySetup, s.Setups))
	}
	tables = append(tables, replicationTable(s)...)
	for _, scaling := range claim.Scalings {
		t := Named{Name: strings.TrimSpace(scaling.Dimension.Topic() + ": ratios of " + rankedBy(&bySetup) + " " + scaling.Where), Folds: true}
		t.Columns = []Column{{Name: "store"}, {Name: "ratio"}, {Name: "confidence interval"}}
		for _, p := range scaling.Pairs {
			text := phrase.JoinNames(finding.Of(s).StateMeasured(scaling.Dimension, p), phrase.If(p.Ratio.Undecided(), "inconclusive"), p.Incomparable)
			store := finding.Of(s).StoreNames.Name(p.At[finding.Stores])
			t.Rows = append(t.Rows, []string{phrase.JoinNames(store, p.Operation), text, cmp.Or(p.Ratio.Interval(), "–")})
		}
		t.dropEmptyIntervals()
		tables = append(tables, t)
	}
	return tables
}

// dropEmptyIntervals removes the last column, which holds confidence intervals, if there are none.
func (t *Table) dropEmptyIntervals() {
	last := len(t.Columns) - 1
	for _, row := range t.Rows {
		if row[last] != "" && row[last] != "–" {
			return
		}
	}
	t.Columns = t.Columns[:last]
	for i, row := range t.Rows {
		t.Rows[i] = row[:last]
	}
}
