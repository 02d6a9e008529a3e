package answer

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
)

type screen struct {
	strings.Builder
	columns int
}

func (s *screen) Width() int { return s.columns }

func TestTheFooterSeesWhatTheTerminalShows(t *testing.T) {
	const remark, interval = "(timeout)", "(0.61–4.5)"
	value := Value{N: 4, Value: 1e9, Applies: true}
	marked := value
	marked.Remark = remark
	cell := ValueCell{Ran: true, Value: value, Beside: []Value{marked}}
	changed := cell
	changed.Change = Change{Effect: "beta 1.6×", Interval: interval, Verdict: "unclear", Tested: true}
	table := ValueTable{
		Sides: []string{"alpha", "beta"}, Leads: true, Beside: []Column{{Metric: metric.Of(workload.FigureP50), Need: Usual}},
		Rows: []ValueRow{{Op: "set", Metric: metric.Of(workload.FigureP99), Cells: []ValueCell{cell, changed}}},
	}
	for _, text := range []string{remark, interval} {
		outcomes := map[bool]bool{}
		for columns := 30; columns <= 120; columns += 3 {
			explained := false
			footerOf := func(shown []ValueTable) string {
				c := shown[0].Rows[0].Cells[1]
				explained = c.Beside[0].Remark == text || c.Change.Interval == text
				return ""
			}
			out := &screen{columns: columns}
			err := Answer{Sections: []Section{{Tables: []ValueTable{table}, FooterOf: footerOf}}}.Document().Write(out, document.Text)
			if err != nil || strings.Contains(out.String(), text) != explained {
				t.Errorf("the footer explains %s = %v, error %v:\n%s", text, explained, err, out)
			}
			outcomes[explained] = true
		}
		if len(outcomes) != 2 {
			t.Errorf("%s is shown at all widths or at none", text)
		}
	}
}

func TestAWithheldLeadIsShortenedBeforeTheSidesAreStacked(t *testing.T) {
	cell := ValueCell{Ran: true, Value: Value{N: 1, Value: 1e9, Applies: true}}
	withheld := cell
	withheld.Change = Change{Verdict: "not judged (timeout)", NoLead: "timeout"}
	table := ValueTable{Sides: []string{"a", "b"}, Leads: true}
	table.Rows = []ValueRow{{Op: "set", Metric: metric.Of(workload.FigureP99), Cells: []ValueCell{cell, withheld}}}
	const columns = 34
	layouts := table.layouts()
	chosen, _ := blocksOf(layouts).Choose(columns)
	out := &screen{columns: columns}
	err := document.Document{table.Block()}.Write(out, document.Text)
	if err != nil || layouts[chosen].stacked || !layouts[chosen].terse || !strings.Contains(out.String(), "timeout") {
		t.Errorf("error %v:\n%s", err, out)
	}
}
