package comparison_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// warned compares one run for each list of warnings. The runs differ in the option
// `delay`.
func warned(t *testing.T, lists ...[]record.Warning) *concluded.Comparison {
	t.Helper()
	var records []comparisontest.Record
	for i := range lists {
		r := comparisontest.NewRecord("a", 1, 1, "set", 1)
		r.Phase, r.Options = "p", map[string]string{"delay": (time.Duration(i+1) * time.Millisecond).String()}
		records = append(records, r)
	}
	m := comparisontest.Measured(t, records)
	for i, list := range lists {
		for _, w := range list {
			if w.Code == "" { // as in an old archive
				m.Runs[i].Warnings = append(m.Runs[i].Warnings, w.Text)
				continue
			}
			warning.Add(&m.Runs[i], warning.Named("the run's own name", w))
		}
	}
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func steal(fraction float64) record.Warning {
	return warning.CPUSteal.New(warning.Phase("p"), warning.Float("stolen", 2*fraction), warning.Cores(2), warning.Fraction(fraction))
}

func TestRunWarningsAreGroupedAndRankedByValue(t *testing.T) {
	stall := func(phase string, took, at time.Duration) record.Warning {
		return warning.StoreStalled.New(warning.Phase(phase), warning.Duration("duration_ns", took), warning.Duration("at_ns", at))
	}
	// The shorter stall has larger numbers in its phase name and start time, which must not affect
	// the ranking.
	short, long := stall("p99", 1100*time.Millisecond, 50*time.Second), stall("p", 9*time.Second, 2*time.Second)
	const longest = "phase p: no operation finished for 9.00 s at t=2.00 s: the store or the network stalled (the worst, in 2 of 2 runs) [caution: store-stalled]"
	rising, assumed := warning.ThroughputRising.New(warning.Phase("p")), warning.ThreadsAssumed.New()
	const series = "a, 1 node, 1 thread, delay "
	for name, c := range map[string]struct {
		runs [][]record.Warning
		want []string
	}{
		"the 9.0 s stall comes last":  {[][]record.Warning{{short}, {long}}, []string{series + "2ms, " + longest}},
		"the 9.0 s stall comes first": {[][]record.Warning{{long}, {short}}, []string{series + "1ms, " + longest}},
		"equal": {[][]record.Warning{{rising}, nil, {rising}},
			[]string{series + "1ms, phase p; " + series + "3ms, phase p: " + rising.Message + " (in 2 of 3 runs) [caution: throughput-rising]"}},
		"severity before frequency": {[][]record.Warning{{assumed}, {assumed, steal(0.6)}},
			[]string{series + "2ms, phase p: CPU steal averaged 1.20 of 2 cores (60 %) [invalid: cpu-steal]", assumed.Message + " [note: threads-assumed]"}},
		"old archive": {[][]record.Warning{{{Text: "a: took 1 s"}}, {{Text: "a: took 9 s"}}, {{Text: "a: took 9 s"}}},
			[]string{"a: took 9 s (in 2 of 3 runs) [caution: unclassified]", "a: took 1 s (in 1 of 3 runs) [caution: unclassified]"}},
		"old plugin": {[][]record.Warning{{warning.FromText("slow")}, nil}, []string{series + "1ms: slow [caution: unclassified]"}},
	} {
		if diff := cmp.Diff(c.want, warned(t, c.runs...).RunWarnings); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestCaveatsNameTheAffectedResults(t *testing.T) {
	c := warned(t, []record.Warning{steal(0.06)}, []record.Warning{steal(0.6)}, nil)
	w, worst := c.Workloads[0], c.Caveats[0]
	if worst.Code != "cpu-steal" || worst.Runs != 2 || worst.Workload != w.Ref() || c.Caveats[1].Code != "few-repeats" {
		t.Fatalf("%+v", c.Caveats)
	}
	for i, want := range []record.Severity{record.SeverityNote, record.SeverityInvalid, ""} {
		if got := worst.SeverityFor(w.Ref(), w.Series[i].Name, w.Parts[0]); got != want {
			t.Errorf("%s: %q, want %q", w.Series[i].Name, got, want)
		}
	}
	if got := worst.SeverityFor(w.Ref(), w.Series[1].Name, comparison.Part{Phase: "other"}); got != "" {
		t.Errorf("another phase: %q", got)
	}
}
