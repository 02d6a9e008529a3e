package compose

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// This file compares an answer with the JSON document of the same query.

type jsonDocument struct {
	Verdict     struct{ Regressions []string }
	Differences []struct {
		Tables []struct {
			Metric string
			Rows   []jsondoc.TableRow
		}
	}
	Compared struct{ Workloads []jsonWorkload }
}

type jsonWorkload struct {
	Workload string
	Series   []jsondoc.Series
	Summary  struct{ Setups []jsondoc.Ranking }
}

func (c lawCase) checkJSONAgrees(t *testing.T, query string, r reply) {
	var doc jsonDocument
	testenv.Must(t, json.Unmarshal(r.json, &doc))
	w := doc.Compared.Workloads[slices.IndexFunc(doc.Compared.Workloads, func(wl jsonWorkload) bool { return wl.Workload == "main" })]
	checked, regressions := 0, 0
	for _, row := range rowsOfAnswer(r.Answer) {
		for side, cell := range row.Cells {
			regressions += strings.Count(cell.Change.Verdict, "regression")
			judged := doc.cell(row, side)
			want, found := w.value(row, side, len(row.Cells))
			if judged != nil {
				want, found = judged.Estimate, true
			}
			if !found {
				continue
			}
			checked++
			if math.Abs(cell.Value.Value-want.Value) > 1e-9*want.Value || cell.Value.N != want.N {
				t.Fatalf("%s: %s %s of side %d is %+v, but %+v in JSON", query, row.Op, row.Metric.Name, side, cell.Value, want)
			}
			if judged == nil || judged.Difference == nil {
				continue
			}
			agrees := changeAgrees(cell.Change, *judged)
			if r.Sections[0].Tables[0].Leads && judged.Absolute == nil {
				agrees = leadAgrees(cell.Change, side, w.ratio(row, side, *judged))
			}
			isShareOfMix := c.main.phase != groupedPhase && row.Op != "all" && row.Metric.Additive
			if r.Sections[0].Tables[0].Leads && isShareOfMix {
				agrees = cell.Change == answer.Change{}
			}
			if !agrees {
				t.Fatalf("%s: %s %s of side %d has %+v, but JSON has %+v, %s", query, row.Op, row.Metric.Name, side, cell.Change, *judged.Difference, judged.Verdict)
			}
		}
	}
	if checked < 2*len(c.main.speeds) || regressions != len(doc.Verdict.Regressions) {
		t.Fatalf("%s: JSON has %d of the values, and the regressions %q, %s", query, checked, doc.Verdict.Regressions, r.views[2])
	}
	checkRowsArePrinted(t, rowsOfAnswer(r.Answer), r.views)
}

// isAbout reports whether a row has the setup and the operation of a result in JSON, which omits settings that do not vary.
func isAbout(row answer.ValueRow, values []string, op string) bool {
	otherSize := func(value string) bool {
		return slices.Contains([]string{"3", "5", "7"}, value) && value != nodesOf(row)
	}
	if op == "" {
		op = "all"
	}
	return strings.HasSuffix(row.Op, op) && !slices.ContainsFunc(values, otherSize)
}

func (d jsonDocument) cell(row answer.ValueRow, side int) *jsondoc.Cell {
	for _, differences := range d.Differences {
		for _, table := range differences.Tables {
			for _, c := range table.Rows {
				if table.Metric == row.Metric.Name && isAbout(row, c.Values, c.Op) {
					return &c.Cells[side]
				}
			}
		}
	}
	return nil
}

func (w jsonWorkload) value(row answer.ValueRow, side, sides int) (e stats.Estimate, found bool) {
	values := map[string]stats.Estimate{}
	for _, s := range w.Series {
		if sides > 1 && !slices.Contains(s.Values, sideNames[side]) {
			continue
		}
		for _, o := range s.Operations {
			if isAbout(row, s.Values, o.Op) {
				values["throughput"] = o.Throughput
				values["p99"] = o.Latency.P99
			}
		}
		for _, f := range s.Faults {
			if isAbout(row, s.Values, f.Fault) {
				values["outage"] = f.Outage
				values["recovery"] = f.Recovered
			}
		}
	}
	e, found = values[row.Metric.Name]
	return e, found
}

// ratio says how many times worse a side is than the baseline. The summary's outcome takes precedence over the cell's.
func (w jsonWorkload) ratio(row answer.ValueRow, side int, cell jsondoc.Cell) jsondoc.Ratio {
	r := jsondoc.Ratio{Value: 1 + cell.Difference.Effect, Outcome: cell.Outcome}
	if row.Metric.Name == "throughput" {
		r.Value = 1 / r.Value
	}
	for _, setup := range w.Summary.Setups {
		if !isAbout(row, setup.Values, setup.Op) || setup.Metric != row.Metric.Name {
			continue
		}
		pairs := slices.Clone(setup.Pairs)
		for _, e := range setup.Entries {
			if e.Ratio != nil {
				pairs = append(pairs, jsondoc.Rivalry{Side: e.Side, Versus: e.Versus, Ratio: *e.Ratio})
			}
		}
		for _, rivalry := range pairs {
			switch [2]string{rivalry.Side, rivalry.Versus} {
			case [2]string{sideNames[side], sideNames[0]}:
				return rivalry.Ratio
			case [2]string{sideNames[0], sideNames[side]}:
				return jsondoc.Ratio{Value: 1 / rivalry.Ratio.Value, Outcome: rivalry.Ratio.Outcome}
			}
		}
	}
	return r
}

// roundsTo reports whether a printed number is the rounded value.
func roundsTo(value float64, text string) bool {
	shown, err := strconv.ParseFloat(strings.Replace(text, "−", "-", 1), 64)
	_, decimals, _ := strings.Cut(text, ".")
	return err == nil && math.Abs(shown-value) <= 0.501*math.Pow10(-len(decimals))
}

func leadAgrees(c answer.Change, side int, r jsondoc.Ratio) bool {
	ahead := sideNames[0]
	if r.Value < 1 {
		ahead = sideNames[side]
		r.Value = 1 / r.Value
	}
	isClear := c.Tested && (c.Verdict == "" || c.Verdict == "significant")
	sameVerdict := isClear == (r.Outcome == finding.Differs) && (c.Verdict == "equivalent") == (r.Outcome == finding.Equivalent)
	if c.Effect == noLead {
		return sameVerdict && roundsTo(r.Value, "1.00")
	}
	return sameVerdict && roundsTo(r.Value, strings.TrimSuffix(strings.TrimPrefix(c.Effect, ahead+" "), "×"))
}

func changeAgrees(c answer.Change, cell jsondoc.Cell) bool {
	size, _, _ := strings.Cut(c.Effect, " ")
	switch {
	case cell.Absolute == nil && !roundsTo(100*cell.Difference.Effect, size):
		return false
	case c.Limit != "": // the gate's verdict has these
		return true
	}
	verdict := strings.TrimSuffix(strings.TrimSuffix(c.Verdict, "not judged"), ", ")
	switch {
	case cell.Verdict == difference.TooFew:
		return verdict == ""
	case cell.Outcome == finding.Differs:
		return verdict == string(cell.Verdict)
	case cell.Outcome == finding.Inconclusive:
		return strings.HasPrefix(verdict, finding.InconclusiveWord)
	}
	return verdict == string(cell.Outcome)
}
