package compose_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestThePageOfASweepHasItsValuesAndNoContest(t *testing.T) {
	for _, nodes := range []int{1, 2} {
		c := comparisontest.Compare(t, compose.PlainRecords(1, nodes, 4))
		c.Summarize(nil, nil)
		got := page.SummarySection(c).Conclusion
		if !strings.Contains(fmt.Sprint(got.Ranking.Rows), "8,000") || compose.Contest.MatchString(got.Findings[0].Text) || got.Advice != "" {
			t.Errorf("%+v", got)
		}
	}
}

func TestThePageOfAPlainExperimentHasTheTerminalsValues(t *testing.T) {
	for _, stores := range []int{1, 2} {
		records := compose.PlainRecords(stores, 1, 3)
		c := comparisontest.Compare(t, records)
		c.Summarize(nil, nil)
		table := page.SummarySection(c).Conclusion.Ranking
		column := slices.IndexFunc(table.Columns, func(c tables.Column) bool { return strings.HasSuffix(c.Name, "ops/s") })
		if column < 0 || stores*len(table.Rows) != len(records) || !strings.Contains(table.Name, "One run each") {
			t.Fatalf("%+v", table)
		}
		screen := compose.PrintPlain(t, records)
		for _, row := range table.Rows {
			if !slices.Contains(strings.Fields(screen), row[column]) {
				t.Errorf("the page has %q, and the terminal:\n%s", row, screen)
			}
		}
	}
}

func TestPageShowsOneFactorForOneResult(t *testing.T) {
	for name, threads := range map[string][]int{"one case": {1}, "a matrix": {1, 4}} {
		var records []comparisontest.Record
		for repeat := range 6 {
			for _, n := range threads {
				for store, rate := range map[string]float64{"fast": 2400, "slow": 1000} {
					records = append(records, comparisontest.Record{Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat, Store: store, Nodes: 1, Threads: n,
						Phase: "set", Op: "set", Ops: 1000, Throughput: rate * float64(n+repeat)})
				}
			}
		}
		c := comparisontest.Compare(t, records)
		all, err := difference.Criteria{}.Split(c.Comparison, nil, "")
		if err != nil {
			t.Fatal(err)
		}
		c.Summarize(nil, nil)
		conclusion := page.SummarySection(c).Conclusion
		details := compose.DifferenceTable(all[0], all[0].Tables[0])
		if !strings.Contains(conclusion.Findings[0].Text, "2.40×") || (conclusion.Findings[0].Topic == "Stores") != (len(threads) > 1) ||
			!strings.Contains(fmt.Sprint(conclusion.Ranking.Rows), " 2.40× ") || !strings.Contains(fmt.Sprint(details.Rows[0]), "fast 2.40×") {
			t.Errorf("%s: %+v\n%+v", name, conclusion, details)
		}
		for baseline, gate := range map[string]*gate.Gate{"fast": nil, "slow": nil, "": {}} {
			if all, err = (difference.Criteria{}).Split(c.Comparison, nil, baseline); err != nil {
				t.Fatal(err)
			}
			if c.Verdict = nil; gate != nil {
				c.Verdict = &verdict.Verdict{Gate: gate}
			}
			var out strings.Builder
			if err := (compose.Printer{}).PrintDifferences(&out, all, c); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if strings.Contains(text, "fast 2.40×") != (gate == nil) || strings.Contains(text, "−58 %") != (gate != nil) {
				t.Errorf("%s, against %q:\n%s", name, baseline, text)
			}
		}
	}
}
