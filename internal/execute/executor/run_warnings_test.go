package executor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

// paced returns a load with one phase. `rates` gives the number of operations that the
// load reports in each equal part of the phase. `unstarted` is the number of arrivals left
// at the end of the phase.
func paced(phase int, unstarted int64, rates ...int64) func(context.Context, protocol.RunRequest, protocol.Sink) error {
	return func(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		err := errors.Join(sink.Started(time.Now(), ""), sink.PhaseStarted(phase, 0))
		at, ops := time.Duration(0), int64(0)
		each := r.Load.Stages()[phase].For / time.Duration(max(len(rates), 1))
		for _, rate := range rates {
			time.Sleep(each)
			err = errors.Join(err, sendEvenly(sink, phase, at, each, int(rate), 0))
			at, ops = at+each, ops+rate
			sink.Progress(phase, at, ops, 0)
		}
		return errors.Join(err, sink.PhaseEnded(phase, at, ops, unstarted))
	}
}

func TestMeasurementWarnings(t *testing.T) {
	faster := []int64{5, 6, 7, 8, 9, 10, 11, 12, 12, 12, 12, 12, 12, 12, 12, 12}
	level := []int64{9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9, 9}
	const closed, open = "create-set-delete", "latency-at-rate"
	cases := map[string]struct {
		workload string
		change   func(w *world)
		want     string
	}{
		"nothing":                {closed, func(w *world) { w.load = paced(1, 0, level...) }, ""},
		"a filesystem in memory": {closed, func(w *world) { w.machine.Filesystem = "tmpfs" }, "the nodes' data is on a tmpfs (/data), where fsync costs nothing"},
		"still rising":           {closed, func(w *world) { w.load = paced(1, 0, faster...) }, "a, 3 nodes, 1 thread, phase create: throughput had not reached steady state"},
		"a warm-up may rise":     {closed, func(w *world) { w.load = paced(0, 0, faster...) }, ""},
		"arrivals set the pace":  {open, func(w *world) { w.load = paced(2, 0, faster...) }, ""},
		"unstarted arrivals":     {open, func(w *world) { w.load = paced(2, 7, level...) }, "7 of 151 operations had not started when the phase ended"},
		"in a warm-up":           {open, func(w *world) { w.load = paced(1, 7, level...) }, ""},
		"only requests are due": {open, func(w *world) {
			w.load = func(_ context.Context, _ protocol.RunRequest, sink protocol.Sink) error {
				samples := []sample.Sample{{Op: sample.OpSet}, {Op: sample.OpLock}, {Op: sample.OpUnlock}, {Op: sample.OpWatch}, {Op: sample.OpWatch}}
				return errors.Join(sink.Started(time.Now(), ""), sink.PhaseStarted(2, 0),
					sink.Chunk(sample.Header{Phase: 2, Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
					sink.PhaseEnded(2, time.Second, int64(len(samples)), 7))
			}
		}, "7 of 9 operations"},
		"what the plugin says": {closed, func(w *world) {
			w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
				return errors.Join(steady(ctx, r, sink), sink.Finished(protocol.Finished{Warnings: []string{"sessions were lost"}}))
			}
		}, ": sessions were lost"},
		"a busy machine": {closed, func(w *world) {
			w.Sample = busy(1.5)
			w.load = paced(1, 0, level...)
		}, "% of 2 cores, so CPU limited throughput"},
		"other processes": {closed, func(w *world) {
			w.interference = &record.Surroundings{ForeignCPUSeconds: 1.6}
			w.load = paced(1, 0, level...)
		}, "a, 3 nodes, 1 thread, phase create: other processes used 0.800 of 2 cores (40 %)"},
		"other processes beside a store that runs already": {closed, func(w *world) {
			w.interference = &record.Surroundings{ForeignCPUSeconds: 1.6}
			w.load, w.external = paced(1, 0, level...), true
		}, "other processes used 0.800 of 2 cores (40 %), including the store if it runs there"},
		"a little of other processes": {closed, func(w *world) {
			w.interference = &record.Surroundings{ForeignCPUSeconds: 0.19}
			w.load = paced(1, 0, level...)
		}, ""},
		"a host that takes": {closed, func(w *world) {
			w.interference = &record.Surroundings{StolenCPUSeconds: 1}
			w.load = paced(1, 0, level...)
		}, "a, 3 nodes, 1 thread, phase create: CPU steal averaged 0.500 of 2 cores (25 %)"},
		"a limit that holds it up": {closed, func(w *world) {
			w.interference, w.machine.CPULimit = &record.Surroundings{Throttled: 500 * time.Millisecond}, 0.5
			w.load = paced(1, 0, level...)
		}, "a, 3 nodes, 1 thread, phase create: CPU throttling at a quota of 0.5 cores lasted 500 ms in 2.00 s, summed over CPUs"},
		"a disturbed warm-up": {closed, func(w *world) {
			w.interference = &record.Surroundings{ForeignCPUSeconds: 1.6, StolenCPUSeconds: 1, Throttled: time.Second}
			w.load = paced(0, 0, level...)
		}, ""},
		"all that the limit allows": {closed, func(w *world) {
			w.Sample, w.machine.CPULimit = busy(0.4), 0.5
			w.load = paced(1, 0, level...)
		}, "% of 0.5 cores, so CPU limited throughput"},
		"a busy warm-up": {closed, func(w *world) {
			w.Sample = busy(1.5)
			w.load = paced(0, 0, level...)
		}, ""},
		"a machine at leisure": {closed, func(w *world) {
			w.Sample = busy(0.5)
			w.load = paced(1, 0, level...)
		}, ""},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				c.change(w)
				definition, err := workloads.Find(c.workload)
				if err != nil {
					t.Fatal(err)
				}
				plan := plantest.Plan(t, func(s *experiment.Spec) { s.Workloads = []experiment.Workload{{Definition: definition}} })
				if w.external {
					plan.Runs[0].Endpoints = []string{"a:1", "b:1", "c:1"}
					plan.NamedLimits = map[string]int64{"quota": 1 << 40, "used-quota": 1} // the phases keep their durations
				}
				w.description.Ops = plan.Runs[0].Load.Ops()
				outcome, err := w.Execute(t.Context(), plan)
				if err != nil || outcome.Complete != 1 {
					t.Fatalf("%+v, %v", outcome, err)
				}
				warnings := strings.Join(w.runs[0].warnings, "; ")
				if !strings.Contains(warnings, c.want) || (warnings == "") != (c.want == "") {
					t.Errorf("warnings %q, want %q", warnings, c.want)
				}
			})
		})
	}
}

// busy returns a sampler that reports the given CPU usage for a node and a client.
func busy(cores float64) func(context.Context, time.Time, Cluster, host.Host, []int, func(record.NodeSecond)) {
	return func(ctx context.Context, _ time.Time, _ Cluster, _ host.Host, _ []int, report func(record.NodeSecond)) {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for second := 0; ; second++ {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			report(record.NodeSecond{Node: "node-1", Second: second, Seconds: 1, CPUSeconds: cores})
			report(record.NodeSecond{Node: record.ClientNode, Second: second, Seconds: 1, CPUSeconds: cores / 2})
		}
	}
}

func TestResourceUsageIsArchivedUntilLoadEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.Sample, w.load = busy(0.1), lasting(func() {})
		if _, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil {
			t.Fatal(err)
		}
		if n := len(w.runs[0].seconds); n < 18 || n > 20 { // ten seconds for two processes; the last second may be missed
			t.Errorf("%d seconds", n)
		}
	})
}

// failing returns a load whose named phase has the given numbers of failed and successful
// operations. The other phases succeed.
func failing(in string, failed, succeeded int64) func(context.Context, protocol.RunRequest, protocol.Sink) error {
	return func(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		err := sink.Started(time.Now(), "")
		for phase, stage := range r.Load.Stages() {
			err = errors.Join(err, sink.PhaseStarted(phase, 0))
			executed := int64(10)
			if stage.Name == in {
				executed = failed + succeeded
				err = errors.Join(err,
					sink.Failure(phase, record.Failure{Op: "set", Status: "timeout", Count: failed / 2, First: 2 * time.Second, Error: "timeout"}),
					sink.Failure(phase, record.Failure{Op: "set", Status: "other", Count: failed - failed/2, First: time.Second, Error: "mvcc: database space exceeded"}))
			}
			err = errors.Join(err, sink.PhaseEnded(phase, time.Second, executed, 0))
		}
		return err
	}
}

func TestPhaseWithoutSuccessFailsRun(t *testing.T) {
	const text = "a, 3 nodes, 1 thread, phase %s: 6 operations failed and none succeeded; first error: other: mvcc: database space exceeded"
	cases := map[string]struct {
		load    func(context.Context, protocol.RunRequest, protocol.Sink) error
		failure string
		warning string
	}{
		"all failed":             {failing("set", 6, 0), fmt.Sprintf(text, "set"), ""},
		"all but one failed":     {failing("set", 6, 1), "", ""},
		"all of a warm-up":       {failing("warm-up", 6, 0), "", "a, 3 nodes, 1 thread, phase warm-up: no operation succeeded: 6 failed, the first with other: mvcc: database space exceeded"},
		"nothing was executed":   {failing("set", 0, 0), "a, 3 nodes, 1 thread, phase set: no operation was executed", ""},
		"a plugin without a sum": {steady, "", ""},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.load = c.load
			outcome, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1)))
			if err != nil || outcome.Failed != map[bool]int{true: 1}[c.failure != ""] {
				t.Errorf("%+v, %v", outcome, err)
			}
			expect(t, "failure", w.runs[0].failure, c.failure)
			expect(t, "warnings", strings.Join(w.runs[0].warnings, "; "), c.warning)
		})
	}
}

// If several phases have no successful operation, the error names the first such phase.
func TestPhasesWithoutASuccess(t *testing.T) {
	w := newWorld(t)
	w.load = func(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		err := sink.Started(time.Now(), "")
		for phase := range r.Load.Stages() {
			err = errors.Join(err, sink.PhaseStarted(phase, 0), sink.PhaseEnded(phase, time.Second, 0, 0))
		}
		return err
	}
	if outcome, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil || outcome.Failed != 1 {
		t.Errorf("%+v, %v", outcome, err)
	}
	expect(t, "failure", w.runs[0].failure, "a, 3 nodes, 1 thread, phase create: no operation was executed; and 2 other phases: `benchctl show 1` lists them all")
}
