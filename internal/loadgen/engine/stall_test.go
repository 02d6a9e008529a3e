package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// going returns a thread's samples for the period [from, until). The argument `each` is
// the interval between samples, and `takes` is their latency.
func going(from, until, each, takes time.Duration) (samples []sample.Sample) {
	for at := from; at+takes <= until; at += each {
		samples = append(samples, sample.Sample{Intended: int64(at), Start: int64(at), Latency: int64(takes)})
	}
	return samples
}

// held returns one operation with the given intended start, start and end.
func held(due, from, until time.Duration) []sample.Sample {
	return []sample.Sample{{Intended: int64(due), Start: int64(from), Latency: int64(until - from)}}
}

func TestStallIsDetectedWithoutOtherWarnings(t *testing.T) {
	const (
		ms = time.Millisecond
		s  = time.Second
	)
	// In every case the phase begins one second after the run start.
	cases := map[string]struct {
		threads [][]sample.Sample
		late    []gap // periods in which the encoder overslept
		want    string
	}{
		"nothing":   {[][]sample.Sample{going(1*s, 6*s, 5*ms, 5*ms)}, nil, ""},
		"no sample": {nil, nil, ""},
		"a plugin that was stopped with an operation in flight": {
			[][]sample.Sample{going(1*s, 3*s, 5*ms, 5*ms), held(3*s, 3*s, 13*s), going(13*s, 15*s, 5*ms, 5*ms)}, []gap{{2990 * ms, 13 * s}},
			"measure: the load generator stalled for 9.99 s at t=3.01 s",
		},
		"a plugin that was stopped between two operations": {
			[][]sample.Sample{going(1*s, 3*s, 5*ms, 5*ms), going(13*s, 15*s, 5*ms, 5*ms)}, []gap{{2990 * ms, 13 * s}},
			"the load generator stalled for 9.99 s",
		},
		"an encoder that was late while threads went on": {
			[][]sample.Sample{going(1*s, 15*s, 5*ms, 5*ms)}, []gap{{3 * s, 13 * s}}, "",
		},
		"a store that was stopped": {
			[][]sample.Sample{going(1*s, 3*s, 5*ms, 5*ms), held(3*s, 3*s, 13*s), going(13*s, 15*s, 5*ms, 5*ms)}, nil,
			"measure: no operation finished for 9.99 s at t=3.01 s: the store or the network stalled",
		},
		"two stops": {
			[][]sample.Sample{going(1*s, 3*s, 5*ms, 5*ms), held(3*s, 3*s, 5*s), going(5*s, 6*s, 5*ms, 5*ms), held(6*s, 6*s, 9*s), going(9*s, 12*s, 5*ms, 5*ms)}, nil,
			"no operation finished for 2.99 s at t=6.01 s, the longest of 2 stalls",
		},
		"one of two threads is held":     {[][]sample.Sample{going(1*s, 15*s, 5*ms, 5*ms), held(3*s, 3*s, 13*s)}, nil, ""},
		"a pause that is ordinary":       {[][]sample.Sample{going(1*s, 3*s, 5*ms, 5*ms), held(3*s, 3*s, 3900*ms), going(3900*ms, 6*s, 5*ms, 5*ms)}, nil, ""},
		"operations that take long":      {[][]sample.Sample{going(1*s, 60*s, 4*s, 4*s)}, nil, ""},
		"threads that think":             {[][]sample.Sample{going(1*s, 60*s, 5*s, 5*ms)}, nil, ""},
		"an open loop with few arrivals": {[][]sample.Sample{going(1*s, 60*s, 10*s, 5*ms)}, nil, ""},
		"an open loop whose store stood": {
			[][]sample.Sample{going(1*s, 3*s, 100*ms, 5*ms), held(3*s, 3*s, 8*s), held(3100*ms, 8*s, 8005*ms), going(8100*ms, 10*s, 100*ms, 5*ms)}, nil,
			"no operation finished for 5.00 s at t=3.0",
		},
	}
	for name, c := range cases {
		still := newStallTracker(time.Now(), s)
		for _, samples := range c.threads {
			still.observe(samples)
		}
		for _, g := range c.late {
			still.look(g.from, 2*ms)
			still.look(g.until, 2*ms)
		}
		got := strings.Join(warning.Texts(still.warnings("measure", 60*s)), "; ")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "; phase measure: ") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestBriefStallsOfTheGeneratorAddUp(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		stall, every, phase time.Duration
		suspended           bool
		want                record.Severity
	}{
		"a CPU quota":         {250 * ms, 500 * ms, 1000 * ms, true, record.SeverityInvalid},
		"enough for the p99":  {100 * ms, 2000 * ms, 10000 * ms, true, record.SeverityCaution},
		"one brief stall":     {100 * ms, 300 * ms, 300 * ms, true, ""},
		"rare stalls":         {100 * ms, 20000 * ms, 80000 * ms, true, ""},
		"pauses of the store": {250 * ms, 500 * ms, 1000 * ms, false, ""},
	} {
		still := newStallTracker(time.Now(), 0)
		for at := time.Duration(0); at < c.phase; at += c.every {
			still.observe(going(at+c.stall, at+c.every, 5*ms, 5*ms))
			if c.suspended {
				still.look(at, c.every)
				still.look(at+c.stall, 2*ms)
			}
		}
		var got record.Severity
		for _, w := range still.warnings("measure", c.phase) {
			got = w.Severity
		}
		if got != c.want {
			t.Errorf("%s: got the severity %q, want %q", name, got, c.want)
		}
	}
}
