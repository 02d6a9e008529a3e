package reviewtable

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// speedViews returns a comparison with its printed rows, and its slides by topic.
func speedViews(t *testing.T, records []comparisontest.Record) (*concluded.Workload, []scorecard.Row, map[string]chart.Figure) {
	t.Helper()
	c := comparisontest.Compare(t, records)
	c.Summarize(nil, nil)
	w := c.Workloads[0]
	p := &reviewPart{ReviewSource: &concluded.ReviewSource{Workload: w}, columns: map[string]int{}}
	p.of = &reviewedExperiment{own: &results.Result{Comparison: c}}
	b := reviewBuilder{Review: &concluded.Review{}}
	b.addComparedColumns(p)
	b.addComparison(p)
	slides := map[string]chart.Figure{}
	for _, slide := range plot.SlidesOf(w) {
		f, err := slide.Make(w, slide.Options)
		if err == nil {
			slides[slide.Topic] = f
		} else if !errors.Is(err, plot.ErrBrief) {
			t.Fatal(err)
		}
	}
	return w, condition.ReviewRows(b.Review), slides
}

// setupsWith returns the setups of some stores. `vary` gives a setup one of four values, which may repeat.
func setupsWith(stores []string, vary func(r *comparisontest.Record, value int)) (setups []comparisontest.Record) {
	seen := map[string]bool{}
	for _, store := range stores {
		for value := range 4 {
			for _, size := range [][2]int{{1, 1}, {1, 16}, {3, 1}, {3, 16}} {
				r := comparisontest.Record{Store: store, Nodes: size[0], Threads: size[1]}
				vary(&r, value)
				if !seen[fmt.Sprint(r)] {
					setups = append(setups, r)
				}
				seen[fmt.Sprint(r)] = true
			}
		}
	}
	return setups
}

var variedSettings = map[string]func(*comparisontest.Record, int){
	"an option": func(r *comparisontest.Record, value int) {
		r.Options = map[string]string{"batch": fmt.Sprint(700 + value)}
	},
	"an option that one store has": func(r *comparisontest.Record, value int) {
		if r.Store == "etcd" {
			r.Options = map[string]string{"batch": fmt.Sprint(700 + value)}
		}
	},
	"an option that one store varies": func(r *comparisontest.Record, value int) {
		r.Options = map[string]string{"batch": "700"}
		if r.Store == "etcd" {
			r.Options["batch"] = fmt.Sprint(700 + value)
		}
	},
	"an option for each store": func(r *comparisontest.Record, value int) {
		r.Options = map[string]string{r.Store[:1]: fmt.Sprint(700 + value%2)}
	},
	"an option and a parameter": func(r *comparisontest.Record, value int) {
		r.Options = map[string]string{"batch": fmt.Sprint(700 + value%2)}
		r.Params = map[string]string{"keys": fmt.Sprint(800 + value/2)}
	},
	"the read mode": func(r *comparisontest.Record, value int) {
		r.Reads = []driver.Consistency{driver.Linearizable, driver.Sequential}[value%2]
	},
}

func TestLawEveryValueOfAVariedSettingIsNamedWithItsResults(t *testing.T) {
	for name, vary := range variedSettings {
		for seed, stores := range [][]string{{"etcd"}, {"etcd", "zookeeper"}} {
			t.Run(fmt.Sprint(name, stores), func(t *testing.T) {
				w, rows, slides := speedViews(t, comparisontest.PairedRounds(uint64(seed), setupsWith(stores, vary)))
				for _, s := range w.Series {
					expectSeriesNamed(t, w, s, rows, slides)
				}
			})
		}
	}
}

func expectSeriesNamed(t *testing.T, w *concluded.Workload, s *comparison.Series, rows []scorecard.Row, slides map[string]chart.Figure) {
	t.Helper()
	writes := s.Operation(w.Parts[0])
	var places []string
	expect := func(place, text string) {
		places = append(places, place)
		for i, key := range w.Keys {
			if !slices.Contains([]string{"store", "nodes", "threads"}, key) && !strings.Contains(text, s.Values[i]) {
				t.Errorf("%s shows %s as %q", place, s.Name, text)
			}
		}
	}
	for _, row := range rows {
		if slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.Estimate.Value == writes.Throughput.Value }) {
			expect("page", row.Name)
		}
	}
	for topic, f := range slides {
		for i, values := range firstPanel(f) {
			for row, e := range values {
				if e.Value == writes.Throughput.Value || e.Value == writes.Latency.P50.Value {
					expect(topic, f.Subtitle+f.Series[i].Name()+rowName(f.Panels[0], row))
				}
			}
		}
	}
	main := s.Rows[0].Nodes == 3 && s.Rows[0].Threads == 16
	if main && (!slices.Contains(places, "page") || !slices.Contains(places, "settings")) {
		t.Errorf("%s is only in %q", s.Name, places)
	}
}

// rowName returns "" if the panel has no rows.
func rowName(p chart.Panel, row int) string {
	if len(p.Groups) == 0 {
		return ""
	}
	return p.Groups[row]
}

func firstPanel(f chart.Figure) chart.Estimates {
	for _, mark := range f.Panels[0].Marks {
		switch mark := mark.(type) {
		case chart.Bars:
			return mark.Estimates
		case chart.Lines:
			return mark.Estimates
		}
	}
	return nil
}

func TestASlideWarnsOnlyOfTheRunsThatItShows(t *testing.T) {
	for warning, change := range map[string]func(*comparisontest.Record){
		"mixed-tls":          func(r *comparisontest.Record) { r.Options["tls-ca"] = "ca.pem" },
		"unequal-guarantees": func(r *comparisontest.Record) { r.Promised = driver.Sequential },
		"the disk was busy":  func(r *comparisontest.Record) { r.Warnings = []string{"the disk was busy"} },
	} {
		_, _, slides := speedViews(t, comparisontest.PairedRounds(1, setupsWith([]string{"etcd", "zookeeper"}, func(r *comparisontest.Record, value int) {
			r.Connections = 1
			r.Options = map[string]string{"batch": fmt.Sprint(value % 2)}
			if value%2 == 1 {
				change(r)
			}
		})))
		for _, topic := range []string{"stores", "settings", "replication", "threads", "latency"} {
			text := fmt.Sprint(slides[topic].Warnings, slides[topic].Caveats)
			if strings.Contains(text, warning) != (topic == "settings") {
				t.Errorf("%s: the slide on %s has %s", warning, topic, text)
			}
		}
	}
}

// ratiosWithSlowRound returns the ratios that the views state or draw, after one round has lost 40 % of its speed.
func ratiosWithSlowRound(t *testing.T, records []comparisontest.Record, round int) (ratios []string) {
	t.Helper()
	records = slices.Clone(records)
	for i := range records {
		r := &records[i]
		if r.Repeat == round {
			r.Throughput *= 0.6
			r.P50 = r.P50 * 10 / 6
			r.P99 = r.P99 * 10 / 6
		}
		r.Values = map[string]float64{metric.NodeCPU: 1e9 / r.Throughput}
	}
	w, rows, slides := speedViews(t, records)
	add := func(name string, ratio float64) { ratios = append(ratios, fmt.Sprintf("%s %.4g", name, ratio)) }
	for _, scaling := range setupsOf(w).Scalings {
		for _, p := range scaling.Pairs {
			add("sentence", p.Ratio.Value)
		}
	}
	for _, result := range setupsOf(w).Replication.Results {
		for _, values := range result.Values {
			add(result.Name(), values[1].Value/values[0].Value)
		}
	}
	for _, row := range rows {
		ratios = append(ratios, row.Cells[0].Lead+row.Cells[1].Lead)
	}
	for _, topic := range []string{"stores", "settings", "replication", "threads", "latency"} {
		values := slices.Concat(firstPanel(slides[topic])...)
		for _, e := range values {
			add(topic, e.Value/values[0].Value)
		}
	}
	return ratios
}

func TestLawASlowRoundChangesNoRatio(t *testing.T) {
	setups := setupsWith([]string{"etcd", "zookeeper"}, variedSettings["an option"])
	for seed := range 3 {
		records := slices.DeleteFunc(comparisontest.PairedRounds(uint64(seed), setups), func(r comparisontest.Record) bool {
			if r.Nodes == 1 {
				return r.Repeat != seed
			}
			return r.Repeat == 3 && (r.Threads == 1 || r.Options["batch"] == "703") // as after an interruption
		})
		want := ratiosWithSlowRound(t, records, -1)
		for round := range 4 {
			got := ratiosWithSlowRound(t, records, round)
			if !slices.Equal(got, want) {
				t.Errorf("seed %d: slowing round %d gives\n%q\nwant\n%q", seed, round, got, want)
			}
		}
	}
}

func TestTheSharedConnectionsOfASuiteAreNoVariedSetting(t *testing.T) {
	var setups []comparisontest.Record
	for i, count := range []string{"0", "3", "6"} {
		setups = append(setups, comparisontest.Record{Store: "etcd", Nodes: 3, Threads: 16, Options: map[string]string{"connections": count}})
		_, rows, slides := speedViews(t, comparisontest.PairedRounds(1, setups))
		_, drawn := slides["settings"]
		if drawn != (i == 2) || len(rows) < len(setups) {
			t.Errorf("up to %s connections: got %d rows, and the slide is drawn: %t", count, len(rows), drawn)
		}
	}
}

func TestNodesAreCalledVotersBesideObservers(t *testing.T) {
	for count, want := range map[int]string{3: "3 nodes", 5: "3 voters"} {
		setups := []comparisontest.Record{
			{Store: "etcd", Nodes: 3, Threads: 16},
			{Store: "zookeeper", Nodes: 3, Threads: 16, Notes: []string{testbed.MembersNote(make([]driver.Member, count))}},
		}
		w, _, slides := speedViews(t, comparisontest.PairedRounds(1, setups))
		load := strings.Join(condition.LoadOfSource(&concluded.ReviewSource{Shown: w}), ", ")
		alone, _, _ := speedViews(t, comparisontest.PairedRounds(1, setups[1:]))
		for _, text := range []string{w.Summary.Text(), alone.Summary.Text(), load, slides["stores"].Subtitle} {
			if !strings.Contains(text, want) {
				t.Errorf("with %d members, %q lacks %q", count, text, want)
			}
		}
	}
}
