package reviewtable_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// sharedSetup identifies a column of a review whose experiments ask one question.
type sharedSetup struct{ store, version string }

// ownResult is what one experiment measured of a setup.
type ownResult struct {
	experiment int64
	value      float64
	invalid    bool
	missed     bool // the target of a sizing
}

// drawExperiments returns the results of two to five experiments by setup, and the stores of each.
func drawExperiments(random *rand.Rand) (bySetup map[sharedSetup][]ownResult, measured [][]sharedSetup) {
	bySetup = map[sharedSetup][]ownResult{}
	for i := range 2 + random.IntN(4) {
		var own []sharedSetup
		for _, n := range random.Perm(3)[:1+random.IntN(3)] {
			setup := sharedSetup{string(rune('a' + n)), fmt.Sprintf("1.%d", random.IntN(4)/3)}
			own = append(own, setup)
			bySetup[setup] = append(bySetup[setup], ownResult{int64(i + 1), float64(10 + random.IntN(35)), random.IntN(6) == 0, random.IntN(6) == 0})
		}
		measured = append(measured, own)
	}
	return bySetup, measured
}

func resultIn(all []ownResult, experiment int64) ownResult {
	return all[slices.IndexFunc(all, func(r ownResult) bool { return r.experiment == experiment })]
}

// comparedAlone returns the comparison of one experiment, whose workload mixes two operations.
func comparedAlone(t *testing.T, plan comparisontest.Plan, experiment int64) *concluded.Comparison {
	t.Helper()
	records := plan.Records(experiment, int(experiment))
	for i, r := range records {
		records[i].Throughput /= 2
		r.Throughput /= 2
		r.Op = "get"
		records = append(records, r)
	}
	c, err := concluded.OfRead(reader.Of(comparisontest.Measured(t, records)))
	testenv.Must(t, err)
	c.Summarize(nil, nil)
	return c
}

// sizedTogether executes a sizing for each list of setups in one archive, and reads them as a selection does.
func sizedTogether(t *testing.T, selected string, measured [][]sharedSetup, bySetup map[sharedSetup][]ownResult, targets ...string) *concluded.Comparison {
	t.Helper()
	a := resultstest.NewSizingArchive(t)
	verdicts := map[int64]*verdict.Verdict{}
	var ids []int64
	for i, setups := range measured {
		id := int64(i + 1)
		first := len(a.Archived)
		var names []string
		for _, setup := range setups {
			names = append(names, setup.store)
		}
		for verdicts[id] == nil {
			s := resultstest.PlannedSizing(names, resultstest.SizingMultiples)
			resultstest.JudgePlanned(t, a, a.Archived[first:], s, []string{targets[i%len(targets)]})
			needed := s.Needed(func(int) bool { return true })
			if len(needed) == 0 {
				verdicts[id] = verdict.OfSizing(s, 0)
				verdicts[id].Experiment = id
				continue
			}
			setup := setups[needed[0].Position%len(setups)]
			own := resultIn(bySetup[setup], id)
			store := resultstest.ModelledStore{Name: setup.store, Capacity: 1, Outage: time.Duration(own.value) * 100 * time.Millisecond}
			if own.invalid {
				store.Machine = 0.5
			} else if own.missed {
				store.Capacity = 0.5
			}
			a.Execute(store, needed[0])
			run := &a.Archived[len(a.Archived)-1]
			run.Experiment = id
			run.StoreVersion = setup.version
			for n := range run.Summaries {
				run.Summaries[n].P99NS = run.Summaries[n].P99NS / 10 * int64(own.value)
			}
			ids = append(ids, run.ID)
		}
	}
	e, err := selection.Parse(selected)
	testenv.Must(t, err)
	c, err := concluded.OfRead(reader.Runs(t.Context(), a, ids, e, difference.Needs{Latency: true, Lost: true}))
	testenv.Must(t, err)
	testenv.Must(t, c.Workloads[0].JudgeSizings(func(id int64) (*verdict.Verdict, error) { return verdicts[id], nil }))
	return c
}

// cellsBySetup returns the cells of the only row with a name, and checks that each setup has one column.
func cellsBySetup(t *testing.T, r *concluded.Review, name string) map[sharedSetup]scorecard.Cell {
	t.Helper()
	rows := moreslices.Filter(r.Rows, func(row scorecard.Row) bool { return row.Name == name })
	if len(rows) != 1 {
		t.Fatalf("%d rows are named %q: %+v", len(rows), name, r.Rows)
	}
	cells := map[sharedSetup]scorecard.Cell{}
	for i, column := range r.Columns {
		cells[sharedSetup{column.Store, column.Version}] = rows[0].Cells[i]
	}
	if len(cells) != len(r.Columns) {
		t.Fatalf("a setup has several columns: %+v", r.Columns)
	}
	return cells
}

// expectRange checks that a cell has each result, and that only the valid ones make its range.
func expectRange(t *testing.T, cell scorecard.Cell, own []ownResult, unit metric.Unit, valueOf func(ownResult) float64) {
	t.Helper()
	var valid, invalid []float64
	for i, r := range own {
		if r.invalid {
			invalid = append(invalid, valueOf(r))
		} else {
			valid = append(valid, valueOf(r))
		}
		if len(own) > 1 {
			got := (*cell.Results)[i]
			if got.Experiment != r.experiment || got.Invalid != r.invalid || got.Text != unit.Format(valueOf(r)) {
				t.Errorf("the cell has %+v for %+v", got, r)
			}
		}
	}
	if cell.Invalid != (valid == nil) || len(own) > 1 && (cell.Best || cell.Lead != "") {
		t.Errorf("the cell of %+v is %+v", own, cell)
	}
	if valid == nil {
		valid = invalid
	}
	if want := finding.Between(unit.Format(slices.Min(valid)), unit.Format(slices.Max(valid))); !strings.HasPrefix(cell.Text, want) {
		t.Errorf("the cell of %+v is %q, want %q", own, cell.Text, want)
	}
}

// expectSameInAllViews checks that the text, the JSON, the page and the slide have the cells of a row in the same order.
func expectSameInAllViews(t *testing.T, r *concluded.Review, name string) {
	t.Helper()
	var text strings.Builder
	testenv.Must(t, compose.ReviewDocument(r).Write(&text, document.Text))
	page, err := tables.ScorecardOf(r).HTML()
	testenv.Must(t, err)
	encoded, err := json.Marshal(moreslices.Map(r.Rows, jsondoc.NewReviewRow))
	testenv.Must(t, err)
	views := map[string]string{"text": text.String(), "page": string(page), "JSON": string(encoded), "slide": fmt.Sprint(deck.Table(t.Context(), r, "review").Table)}
	row := r.Rows[slices.IndexFunc(r.Rows, func(row scorecard.Row) bool { return row.Name == name })]
	for view, rest := range views {
		for _, cell := range row.Cells {
			var found bool
			_, rest, found = strings.Cut(rest, cell.Text)
			if !found {
				t.Errorf("the %s lacks %q:\n%s", view, cell.Text, views[view])
			}
		}
	}
}

func TestLawComparisonsOfOneQuestionShareTheirRows(t *testing.T) {
	random := rand.New(rand.NewPCG(178, 1))
	for range 12 {
		bySetup, measured := drawExperiments(random)
		var all []*concluded.Comparison
		for i, setups := range append(measured, []sharedSetup{{"x", "1.0"}, {"y", "1.0"}}) { // the last one always ranks its stores
			id := int64(i + 1)
			byStore := map[string]sharedSetup{}
			for _, setup := range setups {
				byStore[setup.store] = setup
				if i == len(measured) {
					bySetup[setup] = []ownResult{{experiment: id, value: 20}}
				}
			}
			plan := comparisontest.SimplePlan(strings.Join(slices.Sorted(maps.Keys(byStore)), ""), 4).With(func(r *comparisontest.Record) {
				own := resultIn(bySetup[byStore[r.Store]], id)
				r.StoreVersion = byStore[r.Store].version
				r.Throughput = 10 * own.value
				if own.invalid {
					r.Errors = 10 * r.Ops
				}
			})
			all = append(all, comparedAlone(t, plan, id))
		}
		r := reviewtable.ReviewOfExperiments(all...)
		cells := cellsBySetup(t, r, "ops/s")
		for setup, own := range bySetup {
			expectRange(t, cells[setup], own, metric.PerSecond, func(r ownResult) float64 { return 10 * r.value })
		}
		expectSameInAllViews(t, r, "ops/s")

		random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		shuffled := cellsBySetup(t, reviewtable.ReviewOfExperiments(all...), "ops/s")
		if len(cells) != len(bySetup) || !reflect.DeepEqual(cells, shuffled) {
			t.Errorf("in another order, %+v became %+v", cells, shuffled)
		}
	}
}

func TestLawSizingsOfOneQuestionShareTheirRows(t *testing.T) {
	random := rand.New(rand.NewPCG(178, 2))
	for range 8 {
		bySetup, measured := drawExperiments(random)
		var listed []string
		for _, i := range random.Perm(len(measured)) {
			listed = append(listed, strconv.Itoa(i+1))
		}
		c := sizedTogether(t, "experiment:"+strings.Join(listed, ","), measured, bySetup, "p99<50ms")
		r := reviewtable.ReviewOfExperiments(c)
		cells := cellsBySetup(t, r, "p99")
		s := c.Workloads[0].ShownSizing().Verdict.Sizing
		if len(cells) != len(bySetup) || len(s.Candidates) != len(bySetup) {
			t.Fatalf("%d columns and %d candidates for %+v", len(cells), len(s.Candidates), bySetup)
		}
		kind, _ := plot.Find("target")
		f, err := kind.Make(c.Workloads[0], plot.Options{})
		testenv.Must(t, err)
		for i, candidate := range s.Candidates {
			setup := sharedSetup{candidate.Store, candidate.Runs[0].StoreVersion}
			own := bySetup[setup]
			expectRange(t, cells[setup], own, metric.Nanoseconds, func(r ownResult) float64 {
				if r.invalid || r.missed {
					return 1e8 * r.value
				}
				return 1e6 * r.value
			})
			someValid := slices.ContainsFunc(own, func(r ownResult) bool { return !r.invalid })
			someMissed := slices.ContainsFunc(own, func(r ownResult) bool { return !r.invalid && r.missed })
			passes := candidate.Result == sizing.StepPass
			if passes != (someValid && !someMissed) || strings.Contains(s.Recommendation, candidate.StoreLabel()+" on") != passes && len(s.Candidates) < 6 {
				t.Errorf("%+v has the result %q, and the recommendation is %q", own, candidate.Result, s.Recommendation)
			}
			if !slices.Contains(tables.Candidates(s).Rows[i], cells[setup].Text) {
				t.Errorf("the row %q lacks %q", tables.Candidates(s).Rows[i], cells[setup].Text)
			}
			if len(own) > 1 && !strings.HasPrefix(f.Panels[0].Marks[0].(chart.Bars).Texts[i][0], cells[setup].Text) {
				t.Errorf("the bars %+v lack %q", f.Panels[0].Marks[0], cells[setup].Text)
			}
		}
		expectSameInAllViews(t, r, "p99")
	}
}

func TestWhichSizingsShareTheirRows(t *testing.T) {
	a, b := sharedSetup{"a", "1.0"}, sharedSetup{"b", "1.0"}
	for name, c := range map[string]struct {
		selected string
		measured [][]sharedSetup
		invalid  int64
		targets  []string
		want     []int64
	}{
		"a store is added":         {"", [][]sharedSetup{{a}, {b}}, 0, []string{"p99<50ms"}, []int64{1, 2}},
		"a partial repeat":         {"", [][]sharedSetup{{a, b}, {b}}, 0, []string{"p99<50ms"}, []int64{1, 2}},
		"a whole repeat":           {"", [][]sharedSetup{{a, b}, {a, b}}, 0, []string{"p99<50ms"}, []int64{2}},
		"an invalid repeat":        {"", [][]sharedSetup{{a, b}, {a, b}}, 2, []string{"p99<50ms"}, []int64{1, 2}},
		"a listed repeat":          {"experiment:1,2", [][]sharedSetup{{a, b}, {a, b}}, 0, []string{"p99<50ms"}, []int64{1, 2}},
		"listed with other target": {"experiment:1,2", [][]sharedSetup{{a}, {b}}, 0, []string{"p99<50ms", "p99<20ms"}, []int64{2}},
	} {
		t.Run(name, func(t *testing.T) {
			own := []ownResult{{experiment: 1, value: 10}, {experiment: 2, value: 10, invalid: c.invalid == 2}}
			w := sizedTogether(t, c.selected, c.measured, map[sharedSetup][]ownResult{a: own, b: own}, c.targets...).Workloads[0]
			got := w.ShownSizing().Verdict.Experiments()
			if !slices.Equal(got, c.want) || (w.OmittedFromSizing() != "") != (len(c.targets) > 1) {
				t.Errorf("got %v and %q, want %v", got, w.OmittedFromSizing(), c.want)
			}
		})
	}
}

func TestAnUnlistedComparisonComesWithThoseThatAddAStore(t *testing.T) {
	got := reviewtable.ShownWithNewest(
		comparedAlone(t, comparisontest.SimplePlan("ab", 1), 1),
		comparedAlone(t, comparisontest.SimplePlan("c", 1), 2),
		comparedAlone(t, comparisontest.SimplePlan("d", 1).WithParam("size", "1KB"), 3),
		comparedAlone(t, comparisontest.SimplePlan("ab", 1), 4),
	)
	if !slices.Equal(got, []int64{2, 4}) {
		t.Errorf("got %v", got)
	}
}

func TestAStoreThatIsMeasuredLaterJoinsTheAnswerWhateverItsMethod(t *testing.T) {
	first := comparisontest.SimplePlan("ab", 6)
	first.Paired = true
	for param, want := range map[string]int{"warmup": 3, "size": 2} {
		w := comparisontest.Workload(t, comparisontest.InOrder(first, comparisontest.SimplePlan("c", 6).WithParam(param, "1")))
		if got := w.Basis().Stores(); len(got) != want {
			t.Errorf("with another %s, the answer has the stores %q", param, got)
		}
	}
}

func TestWhatSeparatesTheRowsOfComparisons(t *testing.T) {
	for name, c := range map[string]struct {
		stores string
		change func(*comparisontest.Record)
		want   []string // for each row, the cells of a, b and c: a value, a range, not like for like, or none
	}{
		"a further store":   {"c", func(*comparisontest.Record) {}, []string{"vvv"}},
		"a repeat":          {"b", func(r *comparisontest.Record) { r.Throughput *= 2 }, []string{"vr"}},
		"another method":    {"b", func(r *comparisontest.Record) { r.Params = map[string]string{"duration": "1m"} }, []string{"vr"}},
		"other guarantees":  {"c", func(r *comparisontest.Record) { r.Durability = driver.DurableMemory }, []string{"vv†"}},
		"another option":    {"b", func(r *comparisontest.Record) { r.Options = map[string]string{"heap": "1g"} }, []string{"vv", "-v"}},
		"another load":      {"c", func(r *comparisontest.Record) { r.Threads = 20 }, []string{"vv-", "--v"}},
		"other hardware":    {"c", func(r *comparisontest.Record) { r.Disk = "3ms" }, []string{"vv-", "--v"}},
		"another size":      {"b", func(r *comparisontest.Record) { r.Nodes = 5 }, []string{"vv", "-v"}},
		"another parameter": {"b", func(r *comparisontest.Record) { r.Params = map[string]string{"size": "1KB"} }, []string{"vv", "-v"}},
	} {
		t.Run(name, func(t *testing.T) {
			first := comparedAlone(t, comparisontest.SimplePlan("ab", 4), 1)
			r := reviewtable.ReviewOfExperiments(first, comparedAlone(t, comparisontest.SimplePlan(c.stores, 4).With(c.change), 2))
			var got []string
			for _, row := range r.Rows {
				kinds := ""
				for _, cell := range row.Cells {
					switch {
					case cell.State != scorecard.Measured:
						kinds += "-"
					case cell.Incomparable != "":
						kinds += "†"
					case cell.Results != nil:
						kinds += "r"
					default:
						kinds += "v"
					}
				}
				if row.Metric != "" {
					got = append(got, kinds)
				}
			}
			if !slices.Equal(slices.Compact(got), c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAnAnswerHasTheRangeOfListedExperimentsThatAreNotPooled(t *testing.T) {
	for name, c := range map[string]struct {
		selected string
		factor   float64
		ranged   bool
	}{
		"they contradict each other": {"experiment:1,2", 3, true},
		"they agree":                 {"experiment:1,2", 1, false},
		"they are not listed":        {"", 3, false},
	} {
		t.Run(name, func(t *testing.T) {
			set := func(factor float64) func(*comparisontest.Record) {
				return func(r *comparisontest.Record) { r.Throughput = factor * float64(100*(1+r.Store[0]-'a')) }
			}
			m := comparisontest.Measured(t, comparisontest.InOrder(comparisontest.SimplePlan("ab", 6).With(set(1)), comparisontest.SimplePlan("a", 6).With(set(c.factor))))
			e, err := selection.Parse(c.selected)
			testenv.Must(t, err)
			m.Requested.Add(e)
			whole, err := reader.Of(m)
			testenv.Must(t, err)
			read := concluded.Of(difference.Reconciled(whole))
			read.Summarize(nil, nil)
			var text strings.Builder
			testenv.Must(t, compose.Printer{More: "--notes"}.Print(&text, read))
			if strings.Contains(text.String(), "100–300") != c.ranged || strings.Contains(text.String(), "×") == c.ranged {
				t.Errorf("got:\n%s", &text)
			}
			kind, _ := plot.Find("answers")
			f, err := kind.Make(read.Workloads[0], plot.Options{})
			testenv.Must(t, err)
			bar := f.Panels[0].Marks[0].(chart.Bars).Estimates[0][0]
			if (bar.Min == 100 && bar.Max == 300) != c.ranged || strings.Contains(f.Title, "×") == c.ranged {
				t.Errorf("%q has the bar %+v", f.Title, bar)
			}
		})
	}
}
