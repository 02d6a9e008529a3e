package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// sizingArchive holds a measured sizing experiment, without its samples.
const sizingArchive = "archives/sizing-1.db.gz"

// sizingFigures returns the charts of the archive's first experiment, by kind.
func sizingFigures(o sqlOracle) map[string]chart.Figure {
	c, err := concluded.OfRead(reader.Experiment(o.Context(), o.archive, 1, NeedsOf(All...)))
	o.must(err)
	o.must(results.JudgeGates(o.Context(), o.archive, c))
	w := c.Workloads[0]
	figures := map[string]chart.Figure{}
	for _, chosen := range OfSizing() {
		o.must(chosen.Fits(w))
		o.must(chosen.Read(o.Context(), o.archive, w))
		figures[chosen.Name], err = chosen.Make(w, Options{})
		o.must(err)
	}
	return figures
}

// checkSizing compares every position of a sizing chart's first panel with the archive.
func (o sqlOracle) checkSizing(kind string, f chart.Figure) {
	p := f.Panels[0]
	drawn := 0
	for i, line := range valuesIn(p) {
		for j, e := range line {
			labels := joinWords(f.Series[i].Name(), p.Groups[j])
			runs := fmt.Sprintf("(select id from runs where store = '%s' and nodes = %s)", firstIn(strings.ToLower(labels), storePattern), firstIn(labels, `(\d+) node`))
			phase := "load"
			if kind == "headroom" && p.Groups[j] != "1×" {
				phase += "_" + strings.Replace(p.Groups[j], "×", "x", 1)
			}
			query := "select max(p99_ns) from group_summaries where op <> 'watch' and phase = '" + phase + "' and run_id in " + runs + " group by run_id"
			if kind == "failover" {
				query = "select outage_ns from faults where run_id in " + runs
			}
			values := o.column(query)
			invalid := o.column("select id from runs where id in " + runs + " and exists (select 1 from json_each(warning_details) where " +
				"value ->> '$.severity' = 'invalid' and value ->> '$.phase' = '" + phase + "')")
			if kind != "failover" && e.N == 0 && len(invalid) == len(values) && len(f.Missing) > 0 {
				continue // the verdict has no value for an invalid measurement
			}
			if e.N != len(values) {
				o.Errorf("%s: drawn from %d runs, SQL gives %d", labels, e.N, len(values))
			}
			if e.N == 0 || len(values) == 0 {
				continue
			}
			drawn++
			o.agree(labels, e.Value, slices.Max(values), floatError)
			if !math.IsInf(e.Low, 0) {
				o.agree(labels+", whisker", e.Low, slices.Min(values), floatError)
			}
		}
	}
	if drawn == 0 {
		o.Error("the chart has no values")
	}
}
