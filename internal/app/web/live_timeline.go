package web

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/rundetails"
)

// timelineData is the timeline of a run in progress, in the form that course.js draws. A finished run has
// the chart of `plot timeline` instead.
type timelineData struct {
	Width  float64        `json:"width"`  // column width in seconds
	Ops    curve          `json:"ops"`    // successful operations per second
	Errors curve          `json:"errors"` // failed operations per second
	P50    curve          `json:"p50"`    // ms
	P99    curve          `json:"p99"`
	Nodes  []processUsage `json:"nodes"`
	Phases []mark         `json:"phases"`
	Events []mark         `json:"events"`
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
	Name  string  `json:"name"`
	At    float64 `json:"at"`           // seconds
	To    float64 `json:"to,omitempty"` // seconds; 0 if instantaneous or still in progress
	Fault bool    `json:"fault,omitempty"`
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

// eventMarks returns marks for the faults and for the most recent events since the load started, in order.
// A fault gets no band, because a band means an outage, which is known only after the run.
func eventMarks(events []record.Event, faults []record.Fault) []mark {
	const maxEvents = 12
	marks := []mark{}
	for _, e := range events {
		if e.At >= 0 && e.Kind != rundetails.LogKept && e.Kind != metric.LibraryEvent && e.Kind != wallclock.Event {
			marks = append(marks, mark{Name: strings.TrimSpace(e.Kind + " " + e.Node), At: e.At.Seconds()})
		}
	}
	marks = marks[max(0, len(marks)-maxEvents):]
	for _, f := range faults {
		marks = append(marks, mark{Name: comparison.FaultName(f), At: f.Injected.Seconds(), Fault: true})
	}
	slices.SortStableFunc(marks, func(a, b mark) int { return cmp.Compare(a.At, b.At) })
	return marks
}

// usedBy bins a process's per-second usage into columns of `width` seconds.
func usedBy(name string, seconds []record.NodeSecond, width, columns int) processUsage {
	u := processUsage{name, unknown(columns), unknown(columns), unknown(columns)}
	elapsed := make([]float64, columns)
	cpuSeconds := make([]float64, columns)
	written := make([]float64, columns)
	for _, s := range seconds {
		i := s.Second / width
		if s.Second < 0 || s.Seconds <= 0 || i >= columns {
			continue
		}
		elapsed[i] += s.Seconds
		cpuSeconds[i] += s.CPUSeconds
		if memory := float64(s.RSSBytes) / (1 << 20); !(u.Memory[i] >= memory) { // also true for the initial NaN
			u.Memory[i] = memory
		}
		if s.WrittenBytes == nil {
			written[i] = math.NaN()
		} else {
			written[i] += float64(*s.WrittenBytes) / (1 << 20)
		}
	}
	for i := range columns {
		if elapsed[i] > 0 {
			u.CPU[i], u.Written[i] = cpuSeconds[i]/elapsed[i], written[i]/elapsed[i]
		}
	}
	return u
}

// usedByAll returns the resource usage of all processes, with the load generators last.
func usedByAll(nodes map[string][]record.NodeSecond, width, columns int) []processUsage {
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
