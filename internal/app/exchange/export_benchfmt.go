package exchange

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"slices"

	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// unitTime is the duration of a phase divided by its operations, as in Go's own benchmarks.
const unitTime = "ns/op"

var unitFailed = units["error-rate"]

// units maps metric names to benchfmt units. Go's tools recognize ns and B in a unit.
var units = func() map[string]string {
	units := map[string]string{}
	for _, m := range metric.All() {
		units[m.Name] = m.Benchfmt
	}
	return units
}()

// unitOfMetric returns the benchfmt unit of any metric. Only the runs know the unit of a plugin's
// own server metric.
func unitOfMetric(m comparison.RunMetric) string {
	if of := metric.Of(m.Name); of.Server == nil || of.Server.Curated.Kind != "" {
		return of.Benchfmt
	}
	return m.Name + "-" + string(m.Unit)
}

// WriteBenchfmt writes a comparison as benchstat input, with one line per operation of
// each repeat, and returns the number of lines. Configuration lines give the workload and the
// keys that distinguish series, because benchstat treats lines with equal configuration as
// repeats.
func WriteBenchfmt(to io.Writer, c *comparison.Comparison) (lines int64, err error) {
	out := bufio.NewWriter(to)
	w := benchfmt.NewWriter(out)
	exported := make([][]comparison.RunMetric, len(c.Workloads))
	for i, wl := range c.Workloads {
		exported[i] = exportedOf(wl)
	}
	for _, m := range slices.Backward(metric.All()) {
		written := m.Exported || slices.ContainsFunc(slices.Concat(exported...), func(e comparison.RunMetric) bool { return e.Name == m.Name })
		if !written || m.Better != metric.Higher {
			continue
		}
		key := benchfmt.UnitMetadataKey{Unit: m.Benchfmt, Key: "better"}
		if err := w.Write(&benchfmt.UnitMetadata{UnitMetadataKey: key, OrigUnit: m.Benchfmt, Value: m.Better}); err != nil {
			return 0, err
		}
	}
	var declared []string
	for _, m := range slices.Concat(exported...) {
		if unit := unitOfMetric(m); units[m.Name] == "" && m.Better != "" && !slices.Contains(declared, unit) {
			declared = append(declared, unit)
			key := benchfmt.UnitMetadataKey{Unit: unit, Key: "better"}
			if err := w.Write(&benchfmt.UnitMetadata{UnitMetadataKey: key, OrigUnit: unit, Value: m.Better}); err != nil {
				return 0, err
			}
		}
	}
	keys := seriesKeys(c)
	for i, wl := range c.Workloads {
		for _, s := range wl.Series {
			config := configOf(wl, s, keys)
			var all []*benchfmt.Result
			for _, o := range s.Operations {
				all = append(all, results(o, exported[i])...)
			}
			for _, result := range append(all, faultResults(wl, s, exported[i])...) {
				result.Config = config
				if err := w.Write(result); err != nil {
					return lines, err
				}
				lines++
			}
		}
	}
	return lines, out.Flush()
}

// exportedOf returns the metrics to write: the standard metrics, the metrics used to
// compare this workload, and the error rate if any operation failed.
func exportedOf(w *comparison.Workload) []comparison.RunMetric {
	compared := w.Metrics()
	failed := slices.ContainsFunc(w.Rows, func(r *comparison.Row) bool { return r.Errors > 0 })
	servers := moreslices.Filter(compared, func(m comparison.RunMetric) bool { return metric.Of(m.Name).Server != nil })
	return slices.DeleteFunc(append(comparison.Metrics(), servers...), func(m comparison.RunMetric) bool {
		wanted := slices.ContainsFunc(compared, func(c comparison.RunMetric) bool { return c.Name == m.Name })
		showsFailures := failed && units[m.Name] == unitFailed
		return !wanted && !metric.Of(m.Name).Exported && !showsFailures
	})
}

// results returns one line per independent repeat of an operation, as benchstat assumes. The
// runs on a reused cluster give one line with their medians. A metric is omitted if any run
// has no value for it, because using only the other runs would bias the result.
func results(o comparison.Operation, metrics []comparison.RunMetric) []*benchfmt.Result {
	name := benchfmt.Name(escape.BenchfmtName(o.Phase, o.Op))
	if o.Group != "" {
		name = fmt.Appendf(name, "/%s=%s", groupColumn.name, escape.BenchfmtPart(o.Group))
	}
	ops, throughputs := make([]float64, len(o.Rows)), make([]float64, len(o.Rows))
	for i, r := range o.Rows {
		ops[i], throughputs[i] = float64(r.Ops), r.Throughput
	}
	repeats := o.Repeats()
	all := make([]*benchfmt.Result, len(repeats))
	for i, rows := range repeats {
		all[i] = &benchfmt.Result{Name: name, Iters: int(math.Round(combineAt(ops, rows, stats.Summarize)))}
		if throughput := combineAt(throughputs, rows, stats.Summarize); throughput > 0 {
			all[i].Values = append(all[i].Values, benchfmt.Value{Value: 1e9 / throughput, Unit: unitTime})
		}
	}
	for _, m := range metrics {
		values := m.Values(o.Rows)
		if len(values) != len(o.Rows) {
			continue
		}
		combine := stats.Summarize
		if metric.Of(m.Name).Maximum {
			combine = stats.Largest
		}
		for i, rows := range repeats {
			all[i].Values = append(all[i].Values, benchfmt.Value{Value: combineAt(values, rows, combine), Unit: unitOfMetric(m)})
		}
	}
	return all
}

// faultResults returns the lines of the kinds of faults that have an exported restart time,
// catch-up time or stall.
func faultResults(w *comparison.Workload, s *comparison.Series, metrics []comparison.RunMetric) (all []*benchfmt.Result) {
	periods := moreslices.Filter(metrics, func(m comparison.RunMetric) bool { return metric.Of(m.Name).Actions != nil })
	for _, part := range w.Faults {
		of := comparison.Operation{Rows: comparison.FaultRowsOf(s.Rows, part)}
		of.Phase, of.Op = part.Phase, part.Op
		for _, result := range results(of, periods) {
			result.Iters = 1
			if len(result.Values) > 0 {
				all = append(all, result)
			}
		}
	}
	return all
}

// combineAt combines the values at some indexes.
func combineAt(values []float64, indexes []int, combine func([]float64) stats.Estimate) float64 {
	if len(indexes) == 1 {
		return values[indexes[0]]
	}
	some := moreslices.Map(indexes, func(i int) float64 { return values[i] })
	return combine(some).Value
}

// configOf returns the configuration lines of a series.
func configOf(w *comparison.Workload, s *comparison.Series, keys []string) []benchfmt.Config {
	config := []benchfmt.Config{{Key: "workload", Value: []byte(escape.BenchfmtValue(w.Ref())), File: true}}
	taken := map[string]bool{"workload": true}
	for _, key := range keys {
		// A key is numbered even if this series lacks it, so that a name always means one key.
		name := escape.BenchfmtKey(key)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", escape.BenchfmtKey(key), n)
		}
		taken[name] = true
		if value := escape.BenchfmtValue(seriesValue(w, s, key)); value != "" {
			config = append(config, benchfmt.Config{Key: name, Value: []byte(value), File: true})
		}
	}
	return config
}
