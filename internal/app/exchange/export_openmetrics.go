package exchange

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// metrics writes the OpenMetrics 1.0 text format. Each metric family must be contiguous,
// so the runs are read once per family.
type metrics struct {
	out *bufio.Writer
	*meter
}

// ofSummaries and ofSeconds define the metric families and how to get their samples from a
// row.
var ofSummaries = []struct {
	name, kind, unit, help string
	write                  func(m *metrics, name, labels, at string, s *summary)
}{
	{"benchctl_throughput", "gauge", "", "successful operations per second, all threads together", func(m *metrics, name, labels, at string, s *summary) {
		m.sample(name, labels, s.Throughput, at)
	}},
	{"benchctl_failed_operations", "counter", "", "operations that failed", func(m *metrics, name, labels, at string, s *summary) {
		if s.errorsKnown {
			m.sample(name+"_total", labels, float64(s.Errors), at)
		}
	}},
	{"benchctl_latency_seconds", "summary", "seconds", "latency of successful operations, measured from their intended start",
		func(m *metrics, name, labels, at string, s *summary) {
			for _, q := range []struct {
				quantile string
				ns       int64
			}{{"0.5", s.P50NS}, {"0.9", s.P90NS}, {"0.95", s.P95NS}, {"0.99", s.P99NS}, {"0.999", s.P999NS}, {"1.0", s.MaxNS}} {
				if q.ns > 0 {
					m.sample(name, labels+`,quantile="`+q.quantile+`"`, float64(q.ns)/1e9, at)
				}
			}
			if s.Ops == 0 { // no operation succeeded, or an imported result has no count
				return
			}
			m.sample(name+"_count", labels, float64(s.Ops), at)
			if s.MeanNS > 0 {
				m.sample(name+"_sum", labels, float64(s.MeanNS)/1e9*float64(s.Ops), at)
			}
		}},
}

var ofSeconds = []struct {
	name, unit, help string
	value            func(*record.ThreadSecond) (value float64, known bool)
}{
	{"benchctl_second_operations", "", "operations that succeeded in the preceding second",
		func(s *record.ThreadSecond) (float64, bool) { return float64(s.Ops), true }},
	{"benchctl_second_failed_operations", "", "operations that failed in the preceding second",
		func(s *record.ThreadSecond) (float64, bool) { return float64(s.Errors), true }},
	{"benchctl_second_latency_p50_seconds", "seconds", "median latency in the preceding second",
		func(s *record.ThreadSecond) (float64, bool) { return float64(s.P50NS) / 1e9, s.Ops > 0 }},
	{"benchctl_second_latency_p99_seconds", "seconds", "99th percentile latency in the preceding second",
		func(s *record.ThreadSecond) (float64, bool) { return float64(s.P99NS) / 1e9, s.Ops > 0 }},
	{"benchctl_second_latency_max_seconds", "seconds", "maximum latency in the preceding second",
		func(s *record.ThreadSecond) (float64, bool) { return float64(s.MaxNS) / 1e9, s.Ops > 0 }},
}

// familiesOf returns the number of metric families, which is the number of passes over the
// runs.
func familiesOf(of Of) int {
	if of == Seconds {
		return len(ofSeconds)
	}
	return len(ofSummaries)
}

func writeOpenMetrics(ctx context.Context, from source, ids []int64, of Of, to io.Writer, done *meter) error {
	m := &metrics{bufio.NewWriterSize(to, 1<<16), done}
	write := m.summaries
	if of == Seconds {
		write = m.seconds
	}
	if err := write(ctx, from, ids); err != nil {
		return err
	}
	m.out.WriteString("# EOF\n")
	return m.out.Flush()
}

func summaryTime(r *run) time.Time {
	if r.EndedAt.IsZero() {
		return r.StartedAt
	}
	return r.EndedAt
}

func (m *metrics) summaries(ctx context.Context, from source, ids []int64) error {
	for _, family := range ofSummaries {
		m.family(family.name, family.kind, family.unit, family.help)
		err := eachRun(ctx, from, ids, m.meter, func(r *run) error {
			labels := labelsOf(r)
			stamp := seconds(summaryTime(r))
			for j := range r.summaries {
				if s := summaryOf(r.Run, &r.summaries[j]); !s.Warmup {
					family.write(m, family.name, labels+labelsOfResult(r, s.Phase, s.Group, s.Op), stamp, s)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *metrics) seconds(ctx context.Context, from source, ids []int64) error {
	for _, family := range ofSeconds {
		m.family(family.name, "gauge", family.unit, family.help)
		err := eachRun(ctx, from, ids, m.meter, func(r *run) error {
			clock, err := wallclock.ReadClock(ctx, from, r.Run)
			if err != nil {
				return err
			}
			phases, err := from.Phases(ctx, r.ID)
			if err != nil {
				return err
			}
			byName := map[string]record.Phase{}
			for _, p := range phases {
				byName[p.Name] = p
			}
			rows, err := from.ThreadSeconds(ctx, r.ID)
			if err != nil {
				return err
			}
			labels := labelsOf(r)
			for j := range rows {
				s := &rows[j]
				value, known := family.value(s)
				if !known || s.Warmup {
					continue
				}
				of := labelsOfResult(r, s.Phase, r.groupOf(s.Phase, s.Thread), s.Op) + label("thread", strconv.Itoa(s.Thread))
				at := summaryTime(r)
				if clock == nil { // the second's time is unknown
					of += label("second", strconv.Itoa(s.Second))
				} else {
					_, at = clock.Second(int64(s.Second), byName[s.Phase])
				}
				m.sample(family.name, labels+of, value, seconds(at))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *metrics) family(name, kind, unit, help string) {
	fmt.Fprintf(m.out, "# TYPE %s %s\n", name, kind)
	if unit != "" {
		fmt.Fprintf(m.out, "# UNIT %s %s\n", name, unit)
	}
	fmt.Fprintf(m.out, "# HELP %s %s\n", name, help)
}

func (m *metrics) sample(name, labels string, value float64, at string) {
	m.row()
	fmt.Fprintf(m.out, "%s{%s} %s %s\n", name, strings.TrimPrefix(labels, ","), strconv.FormatFloat(value, 'g', -1, 64), at)
}

// labelsOf formats a run's labels, each preceded by a comma.
func labelsOf(r *run) string {
	all := label("run", strconv.FormatInt(r.ID, 10)) + label("uid", r.UID) + label("state", string(r.State)) + label("store", r.Store)
	if r.Nodes > 0 {
		all += label("nodes", strconv.Itoa(r.Nodes))
	}
	if r.Threads > 0 {
		all += label("threads", strconv.Itoa(r.Threads))
	}
	all += label("workload", fmt.Sprintf("%s@%d", r.Workload, r.WorkloadVersion)) +
		label("params", format.Pairs(r.Params)) + label("labels", format.Pairs(r.Labels))
	if r.Origin != nil {
		all += label("origin", string(r.Origin.Kind))
	}
	if r.connections.kind != absent {
		all += label("connections", strconv.FormatInt(r.connections.n, 10))
	}
	return all + label("variant", r.variant.text)
}

// labelsOfResult formats the labels that tell the results of one run apart.
func labelsOfResult(r *run, phase, group, op string) string {
	all := label("phase", phase) + label(groupColumn.name, group) + label("op", op)
	if offered, open := r.offered[phase]; open {
		all += label("offered_rate", strconv.FormatFloat(offered.Rate, 'g', -1, 64))
	}
	if r.isInvalid(result{phase, group, op}) {
		all += label(invalidColumn.name, "true")
	}
	return all
}

// label formats a label preceded by a comma. It omits an empty value, which OpenMetrics
// treats as a missing label.
func label(name, value string) string {
	if value == "" {
		return ""
	}
	return "," + name + `="` + escape.OpenMetrics(value) + `"`
}

func seconds(at time.Time) string {
	return strconv.FormatFloat(float64(at.UnixMilli())/1000, 'f', 3, 64)
}
