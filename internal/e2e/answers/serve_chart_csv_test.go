package answers_test

import (
	"encoding/csv"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// csvLines returns the cells of each line by the names of their columns.
func csvLines(t *testing.T, text string) (lines []map[string]string) {
	t.Helper()
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	testenv.Must(t, err)
	for _, record := range records[1:] {
		line := map[string]string{}
		for i, name := range records[0] {
			line[name] = record[i]
		}
		lines = append(lines, line)
	}
	return lines
}

// figureOfKind returns the chart that the web UI draws, unless the kind does not apply.
func figureOfKind(t *testing.T, from *archive.Archive, kind, selected string) (drawn chart.Figure, applies bool) {
	t.Helper()
	expression, err := selection.Parse(selected)
	testenv.Must(t, err)
	ids, _, err := reader.Find(t.Context(), from, expression)
	testenv.Must(t, err)
	chosen, _ := plotting.FindKind(kind)
	chosen, needs, err := plotting.WithOptions(chosen, plot.Options{})
	testenv.Must(t, err)
	runs := plotting.Runs{From: from, Expression: expression, IDs: ids, Needs: needs, AsInDeck: chosen.Name != kind}
	_, err = runs.Draw(t.Context(), chosen, func(f chart.Figure) error {
		drawn = f
		if f.Empty() {
			return chart.ErrEmpty
		}
		return nil
	})
	return drawn, err == nil
}

// drawnNumbers returns the value and the whiskers of everything that a figure draws.
func drawnNumbers(f chart.Figure) (all []stats.Estimate) {
	add := func(value, low, high float64) { all = append(all, stats.Estimate{Value: value, Low: low, High: high}) }
	none := math.NaN()
	addEstimates := func(estimates chart.Estimates, ranges bool) {
		for _, e := range slices.Concat(estimates...) {
			switch {
			case e.N == 0:
			case e.AtLeast:
				add(none, e.Value, none)
			case ranges && e.Min < e.Max:
				add(e.Value, e.Min, e.Max)
			case ranges:
				add(e.Value, none, none)
			default:
				add(e.Value, e.Low, e.High)
			}
		}
	}
	addPoints := func(series [][]chart.Point) {
		for _, p := range slices.Concat(series...) {
			if p.Up.N > 0 {
				addEstimates(chart.Estimates{{p.Up}}, false)
			} else if !math.IsNaN(p.Y) {
				add(p.Y, none, none)
			}
		}
	}
	for _, p := range f.Panels {
		for _, mark := range p.Marks {
			switch m := mark.(type) {
			case chart.Bars:
				addEstimates(m.Estimates, m.Ranges)
			case chart.Lines:
				addEstimates(m.Estimates, m.Ranges)
			case chart.Trends:
				addEstimates(m.Estimates, false)
			case chart.Points:
				addPoints(m.Series)
			case chart.Curves:
				addPoints(m.Series)
			case chart.Boxes:
				for _, box := range slices.DeleteFunc(slices.Concat(m.Boxes...), func(b chart.Box) bool { return b.N == 0 }) {
					add(box.Median, box.Low, box.High)
					add(box.Q1, none, none)
					add(box.Q3, none, none)
				}
			case chart.Grid:
				for _, value := range slices.DeleteFunc(slices.Concat(m.Values...), math.IsNaN) {
					add(value, none, none)
				}
			case chart.Cells:
				for _, column := range m.Counts {
					for row, n := range column {
						if n > 0 {
							add(m.Y[row], m.Y[row], m.Y[row+1])
						}
					}
				}
			}
		}
	}
	return all
}

func TestLawAChartsCSVHasItsFigures(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	cell := func(x float64) string {
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return ""
		}
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	hasNumbers := map[string]bool{"features": true} // nothing in it is measured
	invalid := 0
	for name, selections := range map[string][]string{
		"archives/both-suites-5.db.gz":            {"", "experiment:2"},
		"archives/compare-stores-1-samples.db.gz": {""},
		"archives/fsync-matrix.db.gz":             {""},
		"archives/invented-weeks.db.gz":           {""},
		"archives/notebook.db.gz":                 {""},
		"compat/5cb01816/archive.db":              {"experiment:6", "experiment:10"},
		"compat/2ea75c2/archive.db":               {"run:7"},
		"archives/tryouts.db.gz":                  {""},
	} {
		file := clitest.UnpackArchive(t, name)
		from, err := archive.OpenReadOnly(t.Context(), file)
		testenv.Must(t, err)
		defer from.Close()
		for _, selected := range selections {
			for _, kind := range plotting.KindNames() {
				f, applies := figureOfKind(t, from, kind, selected)
				if !applies {
					continue
				}
				where := name + " " + selected + ", " + kind
				isInvalid := slices.ContainsFunc(f.Warnings, func(w string) bool { return strings.HasPrefix(w, "Invalid result") })
				if isInvalid {
					invalid++
				}
				var text strings.Builder
				testenv.Must(t, plotting.WriteCSV(&text, f))
				written := map[[3]string]bool{}
				for _, line := range csvLines(t, text.String()) {
					written[[3]string{line["value"], line["low"], line["high"]}] = true
					number := line["value"] + line["low"]
					hasNumbers[kind] = hasNumbers[kind] || number != ""
					switch {
					case number == "" && line["text"] == "":
						t.Fatalf("%s: a line has neither a number nor a reason: %v", where, line)
					case number != "" && line["unit"] == "", line["x"] != "" && line["x_unit"] == "":
						t.Fatalf("%s: a number has no unit: %v", where, line)
					case line["value"] != "" && (line["low"] == "") != (line["whiskers"] == ""):
						t.Fatalf("%s: the whiskers are not named: %v", where, line)
					case isInvalid && !strings.Contains(line["warning"], "Invalid result"):
						t.Fatalf("%s: the mark of the invalid result is missing: %v", where, line)
					}
				}
				for _, e := range drawnNumbers(f) {
					if !written[[3]string{cell(e.Value), cell(e.Low), cell(e.High)}] {
						t.Fatalf("%s lacks %v from %v to %v", where, e.Value, e.Low, e.High)
					}
				}
			}
		}
	}
	for _, kind := range plotting.KindNames() {
		if !hasNumbers[kind] {
			t.Errorf("no file of the kind %s has numbers", kind)
		}
	}
	if invalid == 0 {
		t.Error("no chart has an invalid result")
	}
}
