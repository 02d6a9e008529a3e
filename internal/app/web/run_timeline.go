package web

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// timelineData is a run's timeline in the form that course.js draws: a limited number of time columns,
// without raw samples.
type timelineData struct {
	Width  float64        `json:"width"` // column width in seconds
	Load   []opTotals     `json:"load"`
	Errors curve          `json:"errors"` // failed operations per second
	Nodes  []processUsage `json:"nodes"`
	Phases []mark         `json:"phases"`
	Faults []mark         `json:"faults"`
	Events []mark         `json:"events"`
}

// opTotals holds the throughput and latency of one operation, or of all together.
type opTotals struct {
	Op  string `json:"op"`  // empty for all operations
	Ops curve  `json:"ops"` // successful operations per second
	P50 curve  `json:"p50"` // ms
	P99 curve  `json:"p99"`
}

// processUsage holds the resource usage of a process.
type processUsage struct {
	Name    string `json:"name"`
	CPU     curve  `json:"cpu"`     // cores in use
	Memory  curve  `json:"memory"`  // MiB
	Written curve  `json:"written"` // to disk, MiB/s
}

// curve has one value per column, or NaN if the value is unknown.
type curve []float64

// unknown returns a curve filled with NaN.
func unknown(columns int) curve { return slices.Repeat(curve{math.NaN()}, columns) }

// MarshalJSON writes four significant digits, and null for unknown values.
func (c curve) MarshalJSON() ([]byte, error) {
	text := []byte{'['}
	for i, value := range c {
		if i > 0 {
			text = append(text, ',')
		}
		if math.IsNaN(value) {
			text = append(text, "null"...)
		} else {
			text = strconv.AppendFloat(text, value, 'g', 4, 64)
		}
	}
	return append(text, ']'), nil
}

// mark is a point or span in time on the timeline.
type mark struct {
	Name string  `json:"name"`
	At   float64 `json:"at"`           // seconds
	To   float64 `json:"to,omitempty"` // seconds; 0 if instantaneous or still in progress
	// Undone is when benchctl began to undo a fault, in seconds, or 0 if it did not.
	Undone float64 `json:"undone,omitempty"`
}

// Said formats a mark for the text alternative to the charts.
func (m mark) Said() string {
	return format.Moment(time.Duration(m.At*float64(time.Second))) + ": " + m.Name
}

// phaseMarks returns marks for the phases that have started.
func phaseMarks(phases []record.Phase) []mark {
	marks := []mark{}
	for _, p := range phases {
		if p.Begun {
			marks = append(marks, mark{Name: p.Name, At: p.Started.Seconds(), To: p.Ended.Seconds()})
		}
	}
	return marks
}

// faultMarks returns marks for faults. A fault that was not undone ends with its phase.
func faultMarks(faults []record.Fault, phases []record.Phase) []mark {
	marks := []mark{}
	for _, f := range faults {
		m := mark{comparison.FaultName(f), f.Injected.Seconds(), f.Undone.Seconds(), f.Lifted.Seconds()}
		if f.Undone > 0 {
			m.Name += ", " + format.Duration(cmp.Or(f.Lifted, f.Undone)-f.Injected)
		} else if i := slices.IndexFunc(phases, func(p record.Phase) bool { return p.Name == f.Phase }); i >= 0 {
			m.To = phases[i].Ended.Seconds()
		}
		marks = append(marks, m)
	}
	return marks
}

// eventMarks returns marks for the most recent events since the load started.
func eventMarks(events []record.Event, most int) []mark {
	marks := []mark{}
	for _, e := range events {
		if e.At >= 0 && e.Kind != "node-log" && e.Kind != metric.LibraryEvent {
			marks = append(marks, mark{Name: strings.TrimSpace(e.Kind + " " + e.Node), At: e.At.Seconds()})
		}
	}
	return marks[max(0, len(marks)-most):]
}

// usedBy bins a process's per-second usage into columns. If columns are shorter than a
// second, each second fills several columns.
func usedBy(name string, seconds []record.NodeSecond, width time.Duration, columns int) processUsage {
	u := processUsage{name, unknown(columns), unknown(columns), unknown(columns)}
	long, processors, written := make([]float64, columns), make([]float64, columns), make([]float64, columns)
	for _, s := range seconds {
		if s.Second < 0 || s.Seconds <= 0 {
			continue
		}
		from := time.Duration(s.Second) * time.Second
		for i := int(from / width); i <= int((from+time.Second-1)/width) && i < columns; i++ {
			long[i], processors[i] = long[i]+s.Seconds, processors[i]+s.CPUSeconds
			if memory := float64(s.RSSBytes) / (1 << 20); !(u.Memory[i] >= memory) { // also true for the initial NaN
				u.Memory[i] = memory
			}
			if s.WrittenBytes == nil {
				written[i] = math.NaN()
			} else {
				written[i] += float64(*s.WrittenBytes) / (1 << 20)
			}
		}
	}
	for i := range columns {
		if long[i] > 0 {
			u.CPU[i], u.Written[i] = processors[i]/long[i], written[i]/long[i]
		}
	}
	return u
}

// usedByAll returns the resource usage of all processes, with the load generators last.
func usedByAll(nodes map[string][]record.NodeSecond, width time.Duration, columns int) []processUsage {
	all := []processUsage{}
	for name, seconds := range nodes {
		all = append(all, usedBy(name, seconds, width, columns))
	}
	slices.SortFunc(all, func(a, b processUsage) int { return cmpNames(a.Name, b.Name) })
	return all
}

// cmpNames sorts load generators after nodes.
func cmpNames(a, b string) int {
	switch {
	case record.IsClient(a) == record.IsClient(b):
		return strings.Compare(a, b)
	case record.IsClient(a):
		return 1
	}
	return -1
}

// mostEvents is the maximum number of event lines that a chart can show legibly.
const mostEvents = 100

// timelineOf returns the timeline of a finished run.
func timelineOf(c *comparison.Course, faults []record.Fault) timelineData {
	of := timelineData{
		Width: c.Width.Seconds(), Load: []opTotals{},
		Phases: phaseMarks(c.Phases), Faults: faultMarks(faults, c.Phases), Events: eventMarks(c.Events, mostEvents),
	}
	var ops []string
	for _, p := range c.Parts {
		if !slices.Contains(ops, p.Label()) {
			ops = append(ops, p.Label())
		}
	}
	for _, op := range ops {
		d, _ := sumTimeline(c, func(p comparison.CoursePart) bool { return p.Label() == op })
		d.Op = op
		of.Load = append(of.Load, d)
	}
	_, of.Errors = sumTimeline(c, func(comparison.CoursePart) bool { return true })
	nodes := map[string][]record.NodeSecond{}
	for _, n := range c.Nodes {
		nodes[n.Node] = append(nodes[n.Node], n)
	}
	of.Nodes = usedByAll(nodes, c.Width, c.Columns)
	return of
}

// sumTimeline sums the matching parts of a timeline. The `errors` result holds the failed
// operations per second.
func sumTimeline(c *comparison.Course, some func(comparison.CoursePart) bool) (d opTotals, errors curve) {
	d, errors = opTotals{Ops: unknown(c.Columns), P50: unknown(c.Columns), P99: unknown(c.Columns)}, unknown(c.Columns)
	for i := range c.Columns {
		var sum comparison.Tally
		seconds := map[string]float64{} // by phase
		for _, p := range c.Parts {
			if !some(p) {
				continue
			}
			if _, long := reader.Overlap(c, c.Phase(p.Phase), i, 1); long > 0 {
				seconds[p.Phase] = long
				sum.Latency.Merge(&p.Columns[i].Latency)
				sum.Errors += p.Columns[i].Errors
			}
		}
		long := 0.0
		for _, of := range seconds {
			long += of
		}
		if long > 0 {
			d.Ops[i], errors[i] = float64(sum.Latency.N())/long, float64(sum.Errors)/long
			d.P50[i], d.P99[i] = latencies(&sum.Latency)
		}
	}
	return d, errors
}

// latencies returns p50 and p99 in milliseconds, or NaN if there are too few samples.
func latencies(of *stats.Histogram) (p50, p99 float64) {
	p50, p99 = math.NaN(), math.NaN()
	if of.N() > 0 {
		p50 = float64(of.Percentile(50)) / 1e6
	}
	if stats.Carries(of.N(), 99) {
		p99 = float64(of.Percentile(99)) / 1e6
	}
	return p50, p99
}
