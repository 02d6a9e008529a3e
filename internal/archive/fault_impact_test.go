package archive

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// faulted writes a run in which two threads set a key every 10 ms for 12 s. Killing the
// leader causes an outage from 6 s to 7 s.
func faulted(t *testing.T, a *Archive) *RunWriter {
	t.Helper()
	w, err := begin(t.Context(), a, 2, testPhases[1:2])
	if err != nil {
		t.Fatal(err)
	}
	kill := record.Fault{Phase: testPhases[1].Name, Action: "kill", Target: "leader", Nodes: []string{"node-2"}, Injected: 6 * time.Second}
	errs := []error{w.Started(time.Now(), ""), w.PhaseStarted(0, 0)}
	for thread := range 2 {
		var samples []sample.Sample
		for at := int64(0); at < 12e9; {
			latency := int64(10e6)
			if at == 6e9 {
				latency = 1e9
			}
			samples = append(samples, sample.Sample{Intended: at, Start: at, Latency: latency, Op: sample.OpSet})
			at += latency
		}
		half := len(samples) / 2 // two chunks per thread, with the fault recorded between them
		errs = append(errs,
			w.Chunk(sample.Header{Thread: thread, Count: half}, sample.NewEncoder().Append(nil, samples[:half])),
			w.Fault(kill),
			w.Chunk(sample.Header{Thread: thread, First: int64(half), Count: len(samples) - half}, sample.NewEncoder().Append(nil, samples[half:])))
	}
	kill.Undone = 8 * time.Second
	errs = append(errs, w.Fault(kill), w.Event(record.Event{At: 6500 * time.Millisecond, Kind: "session-lost"}), w.PhaseEnded(0, 12*time.Second, 2202, 0))
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	return w
}

// Fault impact is derived from the samples regardless of how the run ends.
func TestFaultImpactIsDerivedFromSamples(t *testing.T) {
	for name, again := range map[string]bool{"finished": false, "counted again": true} {
		t.Run(name, func(t *testing.T) {
			a := open(t)
			w := faulted(t, a)
			if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
				t.Fatal(err)
			}
			if again {
				if err := a.settle(t.Context(), w.ID(), ending{state: record.Interrupted, at: time.Now()}); err != nil {
					t.Fatal(err)
				}
			}
			account, err := a.Account(t.Context(), w.ID())
			if err != nil {
				t.Fatal(err)
			}
			const ms, s = time.Millisecond, time.Second
			want := []record.Fault{{
				RunID: w.ID(), Phase: "create", Action: "kill", Target: "leader", Nodes: []string{"node-2"}, Injected: 6 * s, Undone: 8 * s,
				Recovery: &record.Recovery{
					Outage: s, ThreadOutage: s, OutageBefore: 10 * ms, FirstAck: new(s), Recovered: new(s), RateBefore: 200, LostOps: 198,
					SessionsLost: 1, P99Before: 10 * ms, P99During: s, P99After: 10 * ms,
				},
			}}
			if diff := cmp.Diff(want, account.Faults); diff != "" {
				t.Error(diff)
			}
			sound(t, a)
		})
	}
}

func TestVerifyDetectsChangedFaultImpact(t *testing.T) {
	a := open(t)
	w := faulted(t, a)
	if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := a.writer.Exec("update faults set outage_ns = 1000000"); err != nil {
		t.Fatal(err)
	}
	v, err := a.Verify(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []Problem{{RunID: w.ID(), Text: "table faults does not match the samples: fault 0"}}
	if diff := cmp.Diff(want, v.Problems, cmp.AllowUnexported(Problem{})); diff != "" {
		t.Error(diff)
	}
}

func TestOpenLoopOutagesOfEarlierReleasesVerify(t *testing.T) {
	const idle = 500 * time.Millisecond
	for name, c := range map[string]struct {
		update   string
		problems int
	}{
		"this release":       {"update faults set fault = fault", 0},
		"an earlier release": {"update faults set outage_ns = 5e8, thread_outage_ns = 5e8, outage_before_ns = 5e8", 0},
		"neither":            {"update faults set thread_outage_ns = 5e8", 1},
	} {
		t.Run(name, func(t *testing.T) {
			a := open(t)
			w, err := begin(t.Context(), a, 1, testPhases[1:2])
			if err != nil {
				t.Fatal(err)
			}
			var samples []sample.Sample
			for at := int64(0); at < 12e9; at += int64(idle) {
				samples = append(samples, sample.Sample{Intended: at, Start: at, Latency: 1e6, Op: sample.OpSet})
			}
			if err := errors.Join(
				w.Started(time.Now(), ""), w.PhaseStarted(0, 0), w.Offered(0, record.Offered{Rate: 2}),
				w.Chunk(sample.Header{Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
				w.Fault(record.Fault{Phase: testPhases[1].Name, Action: "compact", Injected: 6 * time.Second}),
				w.PhaseEnded(0, 12*time.Second, int64(len(samples)), 0), w.Finish(t.Context(), record.Complete, ""),
			); err != nil {
				t.Fatal(err)
			}
			faults, err := a.Faults(t.Context(), w.ID())
			if err != nil || faults[0].Recovery.ThreadOutage != time.Millisecond {
				t.Fatalf("%+v, %v", faults, err)
			}
			// An earlier release sealed its own values, so this test removes the seal.
			if _, err := a.writer.Exec(c.update + "; update runs set seal = null"); err != nil {
				t.Fatal(err)
			}
			if v, err := a.Verify(t.Context(), nil); err != nil || len(v.Problems) != c.problems {
				t.Errorf("%+v, %v", v, err)
			}
		})
	}
}

func TestOutagesWithThinkTimeOfEarlierReleasesVerify(t *testing.T) {
	a := open(t)
	w, err := begin(t.Context(), a, 1, testPhases[1:2])
	if err != nil {
		t.Fatal(err)
	}
	var samples []sample.Sample
	for at := int64(0); at < 12e9; at += 5e8 {
		samples = append(samples, sample.Sample{Intended: at, Start: at, Latency: 1e6, Op: sample.OpSet})
	}
	if err := errors.Join(
		w.Started(time.Now(), ""), w.PhaseStarted(0, 0),
		w.Chunk(sample.Header{Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
		w.Fault(record.Fault{Phase: testPhases[1].Name, Action: "kill", Injected: 6 * time.Second}),
		w.PhaseEnded(0, 12*time.Second, int64(len(samples)), 0), w.Finish(t.Context(), record.Complete, ""),
	); err != nil {
		t.Fatal(err)
	}
	faults, err := a.Faults(t.Context(), w.ID())
	if err != nil || faults[0].Recovery.Outage != time.Millisecond {
		t.Fatalf("%+v, %v", faults, err)
	}
	if _, err := a.writer.Exec("update faults set outage_ns = 5e8, thread_outage_ns = 5e8, outage_before_ns = 5e8; update runs set seal = null"); err != nil {
		t.Fatal(err)
	}
	if v, err := a.Verify(t.Context(), nil); err != nil || len(v.Problems) > 0 {
		t.Errorf("%+v, %v", v, err)
	}
}
