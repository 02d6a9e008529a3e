package reviewtable_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Each operation has its own phase, in which the other store leads.
var (
	markedOps    = []string{"get", "set"}
	markedStores = []string{"etcd", "zookeeper"}
	valueMarks   = []comparison.Mark{comparison.Invalid, comparison.Failing, comparison.Overloaded}
)

// shownMarks holds symbols by operation and store.
type shownMarks [2][2]string

// drawMarked returns a comparison whose results have random marks. A change omits a record by clearing its run.
func drawMarked(t *testing.T, seed uint64, changes ...func(*comparisontest.Record)) (c *concluded.Comparison, want shownMarks) {
	const definition = "name: w\nversion: 1\nsummary: s\nsource: s\nanswers: {figures: [p99]}\nkeys: {space: shared, count: 10}\nvalues: {size: 1}\n" +
		"phases: [{name: get, mix: {get: 1}, for: 1s, rate: 5000}, {name: set, mix: {set: 1}, for: 1s, rate: 5000}]"
	random := rand.New(rand.NewPCG(seed, 0))
	paired := random.IntN(2) == 0
	var all []comparisontest.Record
	for store, name := range markedStores {
		var own []comparisontest.Record
		var warnings []record.Warning
		for op, phase := range markedOps {
			r := comparisontest.Record{Store: name, Nodes: 3, Threads: 8, Phase: phase, Op: phase, Ops: 5000, Experiment: 1, Paired: paired, Definition: definition}
			r.Offered.Rate = 5000
			r.P50 = time.Duration(1+(store+op)%2) * time.Millisecond
			for _, m := range valueMarks {
				if random.IntN(3) > 0 {
					continue
				}
				want[op][store] += m.Symbol()
				switch m {
				case comparison.Invalid:
					warnings = append(warnings, warning.BackgroundLoad.New(warning.Phase(phase), warning.Fraction(0.8)))
				case comparison.Failing:
					r.Ops, r.Errors = 4000, 1000
				default:
					warnings = append(warnings, warning.RateNotReached.New(warning.Phase(phase), warning.Fraction(0.3)))
				}
			}
			r.Throughput = float64(r.Ops)
			own = append(own, r)
		}
		for repeat := range 4 {
			run := comparisontest.NextRunID()
			for _, r := range own {
				r.Run, r.Repeat, r.WarningDetails = run, repeat, warnings
				r.P99 = 3*r.P50 + time.Duration(random.IntN(50_000))
				for _, w := range warnings {
					r.Warnings = append(r.Warnings, w.Text)
				}
				for _, change := range changes {
					change(&r)
				}
				all = append(all, r)
			}
		}
	}
	c = comparisontest.Compare(t, slices.DeleteFunc(all, func(r comparisontest.Record) bool { return r.Run == 0 }))
	c.Summarize(nil, nil)
	return c, want
}

// symbolsIn returns the marks that some texts show, as symbols or in words. No mark may be shown twice.
func symbolsIn(texts ...string) (symbols string) {
	text := strings.ReplaceAll(strings.Join(texts, " "), "20 % failed", comparison.Failing.String())
	for _, m := range valueMarks {
		symbols += strings.Repeat(m.Symbol(), strings.Count(text, m.Symbol())+strings.Count(text, m.String()))
	}
	return symbols
}

func marksInTerminal(c *concluded.Comparison) (shown shownMarks) {
	b := compose.Printer{More: "--all"}.NewBuilder(c, nil)
	table := b.Section(b.GridOf(b.SubjectOf(c.Workloads[0], nil))).Tables[0]
	for _, row := range table.Rows {
		for side, cell := range row.Cells {
			store := slices.Index(markedStores, strings.ToLower(table.Sides[side]))
			if op := slices.Index(markedOps, row.Op); op >= 0 && row.Metric.Name == "p99" {
				shown[op][store] = symbolsIn(row.Marks, cell.Marks)
			}
		}
	}
	return shown
}

func marksOnPage(c *concluded.Comparison) (shown shownMarks) {
	table := page.SummarySection(c).Conclusion.Ranking
	for _, row := range table.Rows {
		op := slices.Index(markedOps, strings.Fields(row[0])[0])
		for store, name := range markedStores {
			var texts []string
			for i, column := range table.Columns {
				if i == 0 || strings.HasPrefix(strings.ToLower(column.Name), name) {
					texts = append(texts, row[i])
				}
			}
			if op >= 0 {
				shown[op][store] = symbolsIn(texts...)
			}
		}
	}
	return shown
}

func drawAnswers(t *testing.T, w *concluded.Workload) chart.Figure {
	kind, _ := plot.Find("answers")
	f, err := kind.Make(w, plot.Options{Metric: "p99"})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func marksInChart(f chart.Figure) (shown shownMarks) {
	for _, p := range f.Panels {
		for i, alerts := range p.Marks[0].(chart.Bars).Alerts {
			shown[slices.Index(markedOps, p.Results[0].Op)][slices.Index(markedStores, f.Series[i].Store)] = symbolsIn(alerts...)
		}
	}
	return shown
}

func marksInReview(t *testing.T, r *concluded.Review) (inTable, onSlide shownMarks) {
	card := tables.ScorecardOf(r)
	slide := deck.Table(t.Context(), r, "review").Table[2:]
	for i, row := range card.Rows {
		op := slices.Index(markedOps, strings.Fields(row.Name)[0])
		for store, cell := range row.Cells {
			inTable[op][store] = symbolsIn(tables.MarksOfRow(row).Symbols(), card.MarksOfCell(row, cell).Symbols())
			onSlide[op][store] = symbolsIn(slide[i][0], slide[i][1+store])
		}
		if shared := symbolsIn(slide[i][0]); row.Cells[0].Marks.Symbols() == row.Cells[1].Marks.Symbols() && shared != inTable[op][0] {
			t.Errorf("the row %q lacks the marks of all its cells", slide[i])
		}
	}
	return inTable, onSlide
}

func TestLawAResultHasOneSetOfMarksInAllViews(t *testing.T) {
	for seed := range uint64(12) {
		c, want := drawMarked(t, seed)
		views := map[string]shownMarks{"terminal": marksInTerminal(c), "page": marksOnPage(c), "chart": marksInChart(drawAnswers(t, c.Workloads[0]))}
		views["review"], views["slide"] = marksInReview(t, reviewtable.ReviewOfWorkload(c))
		for view, got := range views {
			if got != want {
				t.Errorf("seed %d: the %s has %q, want %q", seed, view, got, want)
			}
		}
	}
}

func TestLawAChartHasOnlyTheWarningsOfItsPhases(t *testing.T) {
	for seed := range uint64(12) {
		c, marks := drawMarked(t, seed)
		if len(c.Workloads[0].Summary.Invalid) > 0 { // every chart says why it has no finding
			continue
		}
		for op, phase := range markedOps {
			w := c.Workloads[0].Copy()
			w.Answers.Phases = []string{phase}
			f := drawAnswers(t, w)
			warnings := strings.Join(slices.Concat(f.Warnings, f.Caveats), " ")
			for i, kind := range []*warning.Kind{warning.BackgroundLoad, warning.OperationsFailed, warning.RateNotReached} {
				want := strings.Contains(marks[op][0]+marks[op][1], valueMarks[i].Symbol())
				if strings.Contains(warnings, kind.Code) != want || len(f.Panels) != 1 {
					t.Errorf("seed %d: phase %s has the marks %q, and the warnings %q", seed, phase, marks[op], warnings)
				}
			}
		}
	}
}

func TestLawAPairHasOneSetOfMarksInAllViews(t *testing.T) {
	for seed := range uint64(8) {
		unlike, few := seed&1 != 0, seed&2 != 0
		c, _ := drawMarked(t, seed, func(r *comparisontest.Record) {
			r.Ops, r.Errors = 5000, 0 // failures would withhold the lead
			if unlike && r.Store == "etcd" {
				r.Durability = driver.DurableMemory
			}
			if few && r.Repeat > 0 {
				r.Run = 0
			}
		})
		b := compose.Printer{More: "--all"}.NewBuilder(c, nil)
		g := b.GridOf(b.SubjectOf(c.Workloads[0], nil))
		for _, cell := range g.Sides.Compared() {
			marks := cell.PairMarks()
			if cell.Primary && (marks.Has(comparison.Unlike) != unlike || marks.Has(comparison.TooFewRuns) != few) {
				t.Errorf("seed %d: the table has %v", seed, marks.List())
			}
		}
		section := b.Section(g)
		for _, row := range section.Tables[0].Rows {
			change := row.Cells[1].Change
			if row.Metric.Name == "p99" && (change.Unlike != unlike || change.Tested == few) {
				t.Errorf("seed %d: the terminal has %+v", seed, change)
			}
		}
		for _, row := range reviewtable.ReviewOfWorkload(c).Rows {
			marks := row.Marks()
			if marks.Has(comparison.Unlike) != unlike || marks.Has(comparison.TooFewRuns) != few {
				t.Errorf("seed %d: the review's row has %v", seed, marks.List())
			}
		}
		warnings := strings.Join(drawAnswers(t, c.Workloads[0]).Warnings, " ")
		if strings.Contains(warnings, warning.UnequalGuarantees.Code) != unlike {
			t.Errorf("seed %d: the chart has %q", seed, warnings)
		}
	}
}

// One store carries half of the rate, which the decision slide must not hide.
func TestTheReviewsSlideMarksAnOverloadedStore(t *testing.T) {
	c, _ := drawMarked(t, 0, func(r *comparisontest.Record) {
		r.Ops, r.Errors, r.Throughput = 5000, 0, 5000
		r.Warnings, r.WarningDetails = nil, nil
		if r.Store == "etcd" {
			r.Ops, r.Throughput = 2500, 2500
		}
	})
	_, onSlide := marksInReview(t, reviewtable.ReviewOfWorkload(c))
	behind := comparison.Overloaded.Symbol()
	if onSlide != (shownMarks{{behind, ""}, {behind, ""}}) {
		t.Errorf("the slide has %q", onSlide)
	}
}
