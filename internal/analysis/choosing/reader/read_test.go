package reader_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func names(parts []comparison.Part) (names []string) {
	for _, p := range parts {
		names = append(names, p.Name)
	}
	return names
}

func selectFrom(t *testing.T, s *comparisontest.Source, text string, needs difference.Needs) (*concluded.Comparison, error) {
	t.Helper()
	e, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return concluded.OfRead(reader.Select(t.Context(), s, e, needs))
}

func TestSelectionFiltersRunsAndOperations(t *testing.T) {
	set, get, other := comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "get", 2), comparisontest.NewRecord("b", 3, 1, "set", 3)
	get.Run = set.Run
	s := &comparisontest.Source{Measured: comparisontest.Measured(t, []comparisontest.Record{set, get, other})}
	cases := map[string]struct {
		runs int
		ops  []string
	}{
		"":                {2, []string{"set", "get"}},
		"store:a":         {1, []string{"set", "get"}},
		"op:set":          {2, []string{"set"}},
		"store:a op:get":  {1, []string{"get"}},
		"nodes:(1 OR 3)":  {2, []string{"set", "get"}},
		"-store:a op:set": {1, []string{"set"}},
	}
	for text, want := range cases {
		c, err := selectFrom(t, s, text, difference.Needs{Latency: true})
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		if c.Selected != want.runs || c.Selection != text || !slices.Equal(names(c.Workloads[0].Parts), want.ops) || !s.Latency {
			t.Errorf("%q: %d runs with %v, want %+v", text, c.Selected, names(c.Workloads[0].Parts), want)
		}
	}
	lost := comparisontest.NewRecord("a", 3, 1, "set", 5)
	lost.LostNodes = 1
	s.Measured = comparisontest.Measured(t, []comparisontest.Record{set, lost})
	for text, compared := range map[string]int{"": 1, "store:a": 1, "store:a lost:1": 1, "lost:0 OR lost:1": 2, "-lost:1": 1} {
		if c, err := selectFrom(t, s, text, difference.Needs{}); err != nil || c.Compared != compared {
			t.Errorf("%q: %+v, %v", text, c, err)
		}
	}
	s.Measured = comparisontest.Measured(t, []comparisontest.Record{set, get, other})
	var none *reader.NoRuns
	if _, err := selectFrom(t, s, "store:c", difference.Needs{}); !errors.As(err, &none) || none.Of != 2 || none.Selection != "store:c" {
		t.Errorf("%v", err)
	}
	for _, text := range []string{"", "store:a"} {
		if _, err := selectFrom(t, &comparisontest.Source{}, text, difference.Needs{}); !errors.As(err, &none) || none.Of != 0 {
			t.Errorf("%q of an empty archive: %v", text, err)
		}
	}
}

// Reading latency also reads the offered rate, regardless of the primary metrics, because
// the offered rate shows whether latency is measured from the intended start.
func TestReadsOfferedRateWithLatency(t *testing.T) {
	r := comparisontest.NewRecord("a", 1, 1, "set", 1)
	r.Phase, r.Offered = "load", record.Offered{Rate: 50}
	s := &comparisontest.Source{Measured: comparisontest.Measured(t, []comparisontest.Record{r})}
	for _, latency := range []bool{false, true} {
		c, err := selectFrom(t, s, "", difference.Needs{Latency: latency})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Workloads[0].Series[0].Phase("load").Offered.N; got != map[bool]int{true: 1}[latency] {
			t.Errorf("latency %v: offered in %d runs", latency, got)
		}
	}
}

func TestUsesLastAttemptOfResumedRuns(t *testing.T) {
	failed, again, complete, redone := comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 2), comparisontest.NewRecord("a", 1, 1, "set", 3), comparisontest.NewRecord("a", 1, 1, "set", 4)
	failed.State, redone.State = record.Failed, record.Interrupted
	s := &comparisontest.Source{Measured: comparisontest.Measured(t, []comparisontest.Record{failed, again, complete, redone})}
	for i, position := range []int{0, 0, 1, 1} {
		s.Measured.Runs[i].Position = position
	}
	c, err := concluded.OfRead(reader.Experiment(t.Context(), s, 1, difference.Needs{}))
	if err != nil {
		t.Fatal(err)
	}
	if c.Selected != 2 || c.Compared != 2 || c.Workloads[0].Series[0].Operations[0].Throughput.Value != 2.5 {
		t.Errorf("%+v", c)
	}
}

func TestResumeKeepsAttemptsRanOutOfMemory(t *testing.T) {
	s := &comparisontest.Source{Measured: comparisontest.Measured(t, []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "set", 1), comparisontest.NewRecord("a", 1, 1, "set", 2), comparisontest.NewRecord("a", 1, 1, "set", 3)})}
	for i := range s.Measured.Runs {
		run := &s.Measured.Runs[i]
		run.Position = 0
		run.State = record.Failed
		if i != 1 { // that failure has another cause, so its repeat replaces it
			warning.Add(run, warning.NodeOutOfMemory.New(warning.String("limit", "4MiB")))
		}
	}
	c, err := concluded.OfRead(reader.Experiment(t.Context(), s, 1, difference.Needs{}))
	if err != nil {
		t.Fatal(err)
	}
	if c.Selected != 2 || verdict.CountAttempts(c.Comparison, 1).OutOfMemory != 2 {
		t.Errorf("selected %d runs with the attempts %+v", c.Selected, verdict.CountAttempts(c.Comparison, 1))
	}
}

func TestUnitsOfParametersFollowFromTheirUse(t *testing.T) {
	r := comparisontest.NewRecord("a", 1, 1, "set", 1)
	s := &comparisontest.Source{Measured: comparisontest.Measured(t, []comparisontest.Record{r})}
	s.Definitions = []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: `
name: w
version: 1
summary: for this test
source: this test
params:
  bytes: {default: 10, help: of each value}
  pause: {default: 1ms, help: after each operation}
keys: {space: thread, choose: sequential}
values: {size: $bytes}
phases:
  - {name: create, for: 1s, think: $pause, mix: {create: 1}}
`}}
	c, err := selectFrom(t, s, "", difference.Needs{Params: true})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]comparison.Param{
		"bytes": {Help: "of each value", Unit: workload.UnitBytes}, "pause": {Help: "after each operation", Unit: workload.UnitDuration},
	}
	if diff := cmp.Diff(want, c.Workloads[0].Params); diff != "" {
		t.Error(diff)
	}
}
