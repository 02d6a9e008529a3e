package explain

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// kind says how a signal is derived from a run.
type kind int

const (
	perOp    kind = iota // a counter per operation, for the whole cluster
	event                // a counter of rare events, for the whole cluster
	level                // the mean of a gauge on the worst node
	mean                 // the mean of a histogram on the worst node
	tail                 // the p99 of a histogram on the worst node
	gap                  // the mean time between a background job's pauses; requests can run during the pauses
	function             // a function's cumulative value in a profile, per operation
)

// The units. Counts have an empty unit.
const (
	seconds = "seconds"
	bytes   = "bytes"
)

// signal is a quantity that has a value in every run of a case.
type signal struct {
	of                       int // index of the case
	kind                     kind
	name, topic, label, unit string
	values                   [2][]float64 // by side and run
	floor                    float64      // the resolution; added to the values so that zero has a logarithm
	// share holds a fraction for each side. For a histogram, it is the fraction of the
	// phase that the observed durations cover. For a function, it is the function's
	// fraction of the profile.
	share [2]float64
}

// collect calls `value` for each run and returns the results by side. It fails if any
// result is missing (NaN) or negative.
func collect(c Case, value func(Phase) float64) (values [2][]float64, ok bool) {
	for side, runs := range c.Sides {
		for _, r := range runs {
			v := value(r)
			if math.IsNaN(v) || math.IsInf(v, 0) || v < 0 {
				return values, false
			}
			values[side] = append(values[side], v)
		}
	}
	return values, true
}

// medians returns the median of a value on each side, or zeros if any run lacks it.
func medians(c Case, value func(Phase) float64) [2]float64 {
	values, ok := collect(c, value)
	if !ok {
		return [2]float64{}
	}
	return [2]float64{median(values[0]), median(values[1])}
}

func (r Phase) servers() *metric.Servers {
	return &metric.Servers{Ops: r.Ops, Reads: r.Reads, Writes: r.Writes, Catalog: r.Catalog, Readings: r.Readings}
}

// counterOf returns the denominator and the statistic of a counter. Unless all runs have the
// usual ones, it falls back to all operations, or to the value that includes the cost of scrapes.
func counterOf(c Case, m record.ServerMetric) (metric.Per, metric.Statistic) {
	per, statistic := metric.PerOf(m), metric.Usual
	if _, all := collect(c, func(r Phase) float64 { return 1 / r.servers().Denominator(per) }); !all {
		per = metric.PerOperation
	}
	if _, all := collect(c, func(r Phase) float64 { return r.servers().Value(m, statistic) }); !all {
		statistic = metric.Raw
	}
	return per, statistic
}

// metricsOf returns the signals of the server metrics and the resource usage that all runs have.
func metricsOf(index int, c Case) []signal {
	var signals []signal
	add := func(m record.ServerMetric, k kind, label string, floor float64, value func(Phase) float64) {
		values, ok := collect(c, value)
		if !ok || slices.ContainsFunc(signals, func(s signal) bool { return s.name == m.Name && s.kind == k }) {
			return
		}
		s := signal{of: index, kind: k, name: m.Name, topic: m.Topic, label: label, unit: m.Unit, values: values, floor: floor}
		if k == mean || k == gap {
			s.share = medians(c, func(r Phase) float64 { return min(1, r.servers().Over(m.Name, math.Max, metric.Total)/r.Seconds) })
		}
		signals = append(signals, s)
	}
	catalog := c.Sides[0][0].Catalog
	for _, m := range catalog {
		resolution := 0.5
		if m.Unit == seconds {
			resolution = 1e-6
		}
		derive := func(k kind, statistic metric.Statistic, floor float64) {
			add(m, k, metric.OfServer(m, statistic).Label, floor, func(r Phase) float64 { return r.servers().Value(m, statistic) })
		}
		switch {
		case m.Kind == record.Counter && metric.PerOf(m) == metric.PerPhase:
			derive(event, metric.Usual, resolution)
		case m.Kind == record.Counter:
			per, statistic := counterOf(c, m)
			count := func(r Phase) float64 { return r.servers().Denominator(per) }
			perOpResolution := resolution / medians(c, count)[0]
			add(m, perOp, m.Label+" per "+string(per), perOpResolution, func(r Phase) float64 { return r.servers().Value(m, statistic) / count(r) })
		case m.Kind == record.Gauge:
			derive(level, metric.Usual, resolution)
		case m.Kind == record.Histogram:
			derive(mean, metric.Usual, resolution)
			if m.Unit == seconds {
				derive(tail, metric.P99, resolution)
			}
		}
		if slices.ContainsFunc(catalog, func(job record.ServerMetric) bool { return job.Name == metric.JobOf(m) }) {
			derive(gap, metric.Gap, 1e-4)
		}
	}
	add(record.ServerMetric{Name: "cpu", Topic: "runtime", Unit: seconds}, perOp, "server CPU time per operation", 1e-8,
		func(r Phase) float64 { return r.Cost.CPUSeconds / float64(r.Cost.Ops) })
	add(record.ServerMetric{Name: "resident_bytes", Topic: "memory", Unit: bytes}, level, "peak server memory", 1, func(r Phase) float64 {
		return cmp.Or(float64(r.Cost.RSSBytes), math.NaN())
	})
	add(record.ServerMetric{Name: "written_bytes", Topic: "disk", Unit: bytes}, perOp, "bytes written to storage per operation", 1, func(r Phase) float64 {
		if r.Cost.WrittenBytes == nil {
			return math.NaN()
		}
		return float64(*r.Cost.WrittenBytes) / float64(r.Cost.Ops)
	})
	return signals
}

// functionsOf returns the signals of the functions with at least 5 % of a profile.
func functionsOf(index int, c Case) []signal {
	var signals []signal
	runs := slices.Concat(c.Sides[0], c.Sides[1])
	for _, profile := range slices.Sorted(maps.Keys(runs[0].Profiles)) {
		if slices.ContainsFunc(runs, func(r Phase) bool { return r.Profiles[profile].Total <= 0 }) {
			continue
		}
		large := map[string]bool{}
		for _, r := range runs {
			for name, v := range r.Profiles[profile].Functions {
				if 20*v.Cumulative >= r.Profiles[profile].Total {
					large[name] = true
				}
			}
		}
		unit, scale := bytes, 1.0
		if runs[0].Profiles[profile].Unit == "nanoseconds" {
			unit, scale = seconds, 1e-9
		}
		what := cmp.Or(map[string]string{"cpu": "CPU time", "heap": "bytes allocated", "mutex": "lock contention", "block": "blocked time"}[profile], profile)
		totals := medians(c, func(r Phase) float64 { return scale * float64(r.Profiles[profile].Total) / r.Ops })
		for _, name := range slices.Sorted(maps.Keys(large)) {
			own := func(r Phase) float64 { return float64(r.Profiles[profile].Functions[name].Cumulative) }
			if values, ok := collect(c, func(r Phase) float64 { return scale * own(r) / r.Ops }); ok {
				beforeTypeArguments, _, _ := strings.Cut(name, "[")
				withoutImportPath := name[strings.LastIndex(beforeTypeArguments, "/")+1:]
				signals = append(signals, signal{
					of: index, kind: function, name: name, topic: profile + " profile", unit: unit, values: values,
					label: what + " per operation in " + withoutImportPath,
					floor: min(totals[0], totals[1]) / 50, // profiles are sampled
					share: medians(c, func(r Phase) float64 { return own(r) / float64(r.Profiles[profile].Total) }),
				})
			}
		}
	}
	return signals
}

// sentence describes a change in plain words.
func (s signal) sentence(before, after float64) string {
	verb := "rose"
	if after < before {
		verb = "fell"
	}
	return fmt.Sprintf("%s %s from %s to %s", s.label, verb, s.written(before), s.written(after))
}

func (s signal) written(v float64) string {
	switch s.unit {
	case seconds:
		return format.Duration(time.Duration(v * float64(time.Second)))
	case bytes:
		return format.Size(int64(math.Round(v)))
	}
	return format.Number(v)
}
