package report_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

func TestScorecardForms(t *testing.T) {
	const measured = comparison.ScorecardMeasured
	w := &comparison.Workload{Name: "w"}
	card := report.Scorecard{
		Scorecard: &comparison.Scorecard{
			Columns: []comparison.ScorecardColumn{{Name: "a"}, {Name: "<b>|"}}, Conditions: "3 nodes",
			Rows: []comparison.ScorecardRow{
				{Group: "Performance", Name: "Throughput", Workload: w, Conditions: "reads=90", Cells: []comparison.ScorecardCell{
					{State: measured, Text: "20/s", Best: true}, {State: comparison.ScorecardNotMeasured, Text: "not measured"}}},
				{Group: "Performance", Name: "Lock rate", Workload: w, Cells: []comparison.ScorecardCell{
					{State: measured, Text: "5/s", Invalid: true}, {State: measured, Text: "6/s", Best: true, Tied: true}}},
			},
		},
		Link: func(r comparison.ScorecardRow, _ comparison.ScorecardCell) string { return "#" + r.Workload.Name },
	}
	var markdown, text strings.Builder
	if err := card.WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	if err := card.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	html, err := card.HTML()
	if err != nil {
		t.Fatal(err)
	}
	for got, wants := range map[string][]string{
		markdown.String(): {"| Throughput | **[20/s](#w)** ★ | *not measured* | w, reads=90 |\n| Lock rate | ~~[5/s](#w)~~ ! | [6/s](#w) ≈ | w |\n", `\|`},
		text.String():     {"Throughput  20/s ★  not measured  w, reads=90\nLock rate   5/s !   6/s ≈         w\n"},
		string(html):      {`href="#w">20/s</a>&nbsp;<span role="img" aria-label="best"`, `<span class="result">not measured</span>`, `<th scope="col">&lt;b&gt;|</th>`},
	} {
		for _, want := range append(wants, "with 3 nodes", "★ best", "≈ tied", "! invalid") {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing from:\n%s", want, got)
			}
		}
		if strings.Contains(got, "†") {
			t.Errorf("the legend explains a mark that no cell has:\n%s", got)
		}
	}
}
