package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
	"github.com/benchctl/benchctl/internal/workload"
)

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
		conclusion := SummarySection(c).Conclusion
		details := differenceTable(all[0], all[0].Tables[0])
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
			if err := (terminal.Terminal{}).PrintDifferences(&out, all, c); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if strings.Contains(text, "fast 2.40×") != (gate == nil) || strings.Contains(text, "−58 %") != (gate != nil) {
				t.Errorf("%s, against %q:\n%s", name, baseline, text)
			}
		}
	}
}

func TestTerminalPrintsTheBasisOnce(t *testing.T) {
	const basis = "The findings rest on experiment 7."
	c := comparisontest.Compare(t, measured(6, side{"a", 1, driver.DurableFsync, []int{1}}, side{"b", 2, driver.DurableFsync, []int{1}}))
	c.Summarize(nil, nil)
	c.Workloads[0].Summary.Basis = basis
	var out strings.Builder
	if err := (terminal.Terminal{}).Print(&out, c); err != nil || strings.Count(out.String(), basis) != 1 {
		t.Errorf("%v:\n%s", err, &out)
	}
}

func differenceTable(d *difference.Differences, t difference.Table) tables.Table {
	own := *d
	own.Tables = []difference.Table{t}
	g := terminal.NewGrid(terminal.Subject{Workload: conclusion.OfWorkload(d.Workload), Sides: &own}, false)
	g.Detailed = true
	return g.Named(g.Only(workload.Figure(t.Name))).Table
}
