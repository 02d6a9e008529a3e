package exchange

import (
	"bufio"
	"fmt"
	"io"
	"slices"

	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/internal/escape"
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

// WriteBenchfmt writes a comparison as benchstat input, with one line per operation of
// each run, and returns the number of lines. Configuration lines give the workload and the
// keys that distinguish series, because benchstat treats lines with equal configuration as
// repeats.
func WriteBenchfmt(to io.Writer, c *comparison.Comparison) (lines int64, err error) {
	out := bufio.NewWriter(to)
	w := benchfmt.NewWriter(out)
	exported := make([][]comparison.Metric, len(c.Workloads))
	for i, l := range c.Workloads {
		exported[i] = exportedOf(l)
	}
	for _, m := range slices.Backward(metric.All()) {
		written := m.Exported || slices.ContainsFunc(slices.Concat(exported...), func(e comparison.Metric) bool { return e.Name == m.Name })
		if !written || m.Better != metric.Higher {
			continue
		}
		if err := w.Write(&benchfmt.UnitMetadata{UnitMetadataKey: benchfmt.UnitMetadataKey{Unit: m.Benchfmt, Key: "better"}, OrigUnit: m.Benchfmt, Value: m.Better}); err != nil {
			return 0, err
		}
	}
	for i, l := range c.Workloads {
		for _, s := range l.Series {
			config := configOf(l, s)
			for _, o := range s.Operations {
				for _, result := range results(o, exported[i]) {
					result.Config = config
					if err := w.Write(result); err != nil {
						return lines, err
					}
					lines++
				}
			}
		}
	}
	return lines, out.Flush()
}

// exportedOf returns the metrics to write: the standard metrics, the metrics used to
// compare this workload, and the error rate if any operation failed.
func exportedOf(l *comparison.Workload) []comparison.Metric {
	compared := l.Metrics()
	failed := slices.ContainsFunc(l.Rows, func(r *comparison.Row) bool { return r.Errors > 0 })
	return slices.DeleteFunc(comparison.Metrics(), func(m comparison.Metric) bool {
		wanted := slices.ContainsFunc(compared, func(c comparison.Metric) bool { return c.Name == m.Name })
		return !wanted && !metric.Of(m.Name).Exported && (!failed || units[m.Name] != unitFailed)
	})
}

// results returns one line per run for an operation. A metric is omitted if any run has no
// value for it, because using only the other runs would bias the result.
func results(o comparison.Operation, metrics []comparison.Metric) []*benchfmt.Result {
	name := benchfmt.Name(escape.BenchfmtName(o.Phase, o.Op))
	if o.Group != "" {
		name = fmt.Appendf(name, "/%s=%s", groupColumn.name, escape.BenchfmtPart(o.Group))
	}
	all := make([]*benchfmt.Result, len(o.Rows))
	for i, r := range o.Rows {
		all[i] = &benchfmt.Result{Name: name, Iters: int(r.Ops)}
		if r.Throughput > 0 {
			all[i].Values = append(all[i].Values, benchfmt.Value{Value: 1e9 / r.Throughput, Unit: unitTime})
		}
	}
	for _, m := range metrics {
		values := m.Values(o.Rows)
		if len(values) != len(all) {
			continue
		}
		for i, v := range values {
			all[i].Values = append(all[i].Values, benchfmt.Value{Value: v, Unit: units[m.Name]})
		}
	}
	return all
}

// configOf returns the configuration lines of a series.
func configOf(l *comparison.Workload, s *comparison.Series) []benchfmt.Config {
	config := []benchfmt.Config{{Key: "workload", Value: []byte(escape.BenchfmtValue(l.Ref())), File: true}}
	taken := map[string]bool{"workload": true}
	for i, key := range l.Keys {
		value := escape.BenchfmtValue(s.Values[i])
		if value == "" || key == "workload" {
			continue
		}
		name := escape.BenchfmtKey(key)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", escape.BenchfmtKey(key), n)
		}
		taken[name] = true
		config = append(config, benchfmt.Config{Key: name, Value: []byte(value), File: true})
	}
	return config
}
