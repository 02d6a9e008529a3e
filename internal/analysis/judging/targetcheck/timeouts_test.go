package targetcheck_test

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
)

// archiveWithFailures has one run of 1,000 sets. Five fail, and the others take a millisecond.
func archiveWithFailures(t *testing.T, status sample.Status, waited time.Duration) *archive.Archive {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const source = "{name: w, version: 1, keys: {space: thread}, values: {size: 1}, phases: [{name: load, mix: {put: 1}, for: 1s}]}"
	d, err := workload.Parse("w", []byte(source))
	must(err)
	ctx := t.Context()
	a, err := archive.Open(ctx, filepath.Join(t.TempDir(), "a.db"))
	must(err)
	t.Cleanup(func() { must(a.Close()) })
	run := record.Run{Store: "s", Nodes: 1, Threads: 1, Workload: "w", WorkloadVersion: 1, WorkloadSHA256: d.SHA256()}
	run.Setup = json.RawMessage(`{"nodes":1}`)
	run.Guarantees = json.RawMessage(`{"durability":"fsync","reads":"linearizable"}`)
	must(a.Workload(ctx, record.Workload{Name: "w", Version: 1, SHA256: d.SHA256(), Definition: json.RawMessage("{}"), Source: source}))
	run.Environment, err = a.Environment(ctx, record.Environment{CPU: "cpu", Cores: 2})
	must(err)
	run.Experiment, err = a.BeginExperiment(ctx, record.Experiment{Plan: json.RawMessage(`{"runs":[{"position":0,"store":"s"}]}`)})
	must(err)
	w, err := a.BeginRun(ctx, run, []record.Phase{{Name: "load"}})
	must(err)
	samples := slices.Repeat([]sample.Sample{{Op: sample.OpPut, Latency: 1e6}}, 1000)
	var at int64
	for i := range samples {
		s := &samples[i]
		s.Intended, s.Start = at, at
		if i%200 == 0 {
			s.Status = status
			s.Latency = int64(waited)
		}
		at = s.End()
	}
	must(errors.Join(
		w.Started(time.Now(), ""),
		w.PhaseStarted(0, 0),
		w.Chunk(sample.Header{Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
		w.PhaseEnded(0, time.Duration(at), int64(len(samples)), 0),
		w.Finish(ctx, record.Complete, ""),
	))
	return a
}

// prunedEarlier has the evidence of a release that did not keep the waits of failed requests.
type prunedEarlier struct{ *archive.Archive }

func (e prunedEarlier) Evidence(ctx context.Context, id int64) (*evidence.Record, error) {
	run, err := e.Archive.Evidence(ctx, id)
	if err == nil {
		run.Rows[0].Blocks = nil
	}
	return run, err
}

func TestLatencyTargetsCountTheWaitsOfFailedRequests(t *testing.T) {
	const pass, fail, notJudged = targetcheck.Pass, targetcheck.Fail, targetcheck.NotJudged
	type expected struct {
		target, result string
		worst          time.Duration
		withoutWaits   string
	}
	slow := []expected{
		{"max<2s", fail, 5 * time.Second, fail},
		{"service-max<2s", fail, 5 * time.Second, notJudged},
		{"p99<10ms", pass, time.Millisecond, notJudged},
		{"p999<2s", fail, 5 * time.Second, notJudged},
		{"p50<1us", fail, time.Millisecond, fail},
		{"mean<10ms", fail, 26 * time.Millisecond, notJudged},
		{"mean<30ms", pass, 26 * time.Millisecond, notJudged},
		{"stddev<100ms", fail, 353 * time.Millisecond, notJudged},
	}
	for _, c := range []struct {
		name   string
		status sample.Status
		waited time.Duration
		want   []expected
	}{
		{"timeouts", sample.Timeout, 5 * time.Second, slow},
		{"slow errors", sample.Unavailable, 5 * time.Second, slow},
		{"quick errors", sample.Unavailable, time.Second, []expected{{"max<2s", pass, time.Millisecond, pass}}},
		{"early timeouts", sample.Timeout, time.Second, []expected{
			{"max<2s", notJudged, time.Millisecond, notJudged},
			{"mean<2s", notJudged, time.Millisecond, notJudged},
			{"p99<2s", pass, time.Millisecond, pass},
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := archiveWithFailures(t, c.status, c.waited)
			judge := func(from targetcheck.Source, target string) comparison.TargetResult {
				t.Helper()
				compared, err := reader.Experiment(t.Context(), from, 1, difference.Needs{})
				if err == nil {
					err = targetcheck.Judge(t.Context(), compared, from, []string{target})
				}
				if err != nil {
					t.Fatal(err)
				}
				return compared.Targets[0]
			}
			check := func() {
				t.Helper()
				for _, want := range c.want {
					got := judge(a, want.target)
					if got.Result != want.result || got.Worst == nil || math.Abs(*got.Worst/float64(want.worst)-1) > 0.01 {
						t.Errorf("got %+v, want %+v", got, want)
					}
				}
			}
			check()
			prunable, err := a.Prunable(t.Context(), time.Now().Add(time.Hour))
			if err == nil {
				_, err = a.Prune(t.Context(), prunable, func(string, int, int) {})
			}
			if err != nil || len(prunable.Runs) != 1 {
				t.Fatal(prunable, err)
			}
			check()
			for _, want := range c.want {
				if got := judge(prunedEarlier{a}, want.target); got.Result != want.withoutWaits {
					t.Errorf("without the waits: got %+v, want %+v", got, want)
				}
			}
		})
	}
}
