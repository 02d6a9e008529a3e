package executor

import (
	"context"
	"errors"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

// searchResult is a sink that adds the result of a search to a steady run.
type searchResult struct {
	protocol.Sink
	stage     int
	rate      float64
	confirmed bool
}

func (s searchResult) Finished(f protocol.Finished) error {
	if !s.confirmed {
		w := warning.TargetMissedAgain.New(warning.Phase("search"), warning.String("target", "p99 < 10ms"), warning.Detail("p99 20 ms"))
		w.Severity = record.SeverityCaution // as in 0.14.0
		f.Warnings, f.WarningDetails = []string{w.Text}, []record.Warning{w}
	}
	return errors.Join(s.Offered(s.stage, record.Offered{Rate: s.rate, Bound: record.BoundKept}), s.Sink.Finished(f))
}

// Every try meets the target, but the measured phase does so only up to the sustained rate.
func TestSearchStepsDownUntilConfirmed(t *testing.T) {
	definition, err := workloads.Find("find-max-rate@2")
	if err != nil {
		t.Fatal(err)
	}
	const void = "interrupted, "
	for name, c := range map[string]struct {
		sustained      float64
		ignoresCeiling bool
		rates          []float64
		ended          string
		bound          record.Bound
	}{
		"confirmed":      {1000, false, []float64{1000}, "complete", record.BoundKept},
		"one step":       {950, false, []float64{1000, 900}, void + "complete", record.BoundKept},
		"growing steps":  {500, false, []float64{1000, 900, 720, 432}, void + void + void + "complete", record.BoundKept},
		"no rate":        {0, false, []float64{1000, 900, 720, 432, 216, 200}, void + void + void + void + void + "complete", record.BoundBroken},
		"a wrong plugin": {0, true, []float64{1000, 1000}, void + "interrupted", record.BoundKept},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.description.Ops = sample.Ops()
			var rates []float64
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				stages := r.Load.Stages()
				last := len(stages) - 1
				rate := stages[last].RateTo
				if c.ignoresCeiling {
					rate = 1000
				}
				rates = append(rates, math.Round(rate))
				return errors.Join(r.Load.Validate(), steady(ctx, r, searchResult{sink, last, rate, rate <= c.sustained}))
			}
			plan := plantest.Plan(t, func(s *experiment.Spec) {
				s.Workloads = []experiment.Workload{{Definition: definition, Params: map[string][]string{"from": {"200"}, "to": {"1000"}, "warmup": {"1s"}}}}
			})
			outcome, err := w.Execute(t.Context(), plan)
			if (err != nil) != c.ignoresCeiling || outcome.Failed != 0 || (outcome.Complete == 1) == c.ignoresCeiling {
				t.Fatalf("%+v, %v", outcome, err)
			}
			if diff := cmp.Diff(c.rates, rates); diff != "" {
				t.Error(diff)
			}
			expect(t, "states", w.ended(), c.ended)
			expect(t, "bound", string(w.runs[len(w.runs)-1].offered.Bound), string(c.bound))
		})
	}
}
