package archive

import (
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// archiveLocks archives 100 locks per second with a fault, and the given values.
func archiveLocks(t *testing.T, values map[string]float64) *Archive {
	t.Helper()
	a := open(t)
	phase := testPhases[1].Name
	w, err := begin(t.Context(), a, 1, testPhases[1:2])
	if err != nil {
		t.Fatal(err)
	}
	var samples []sample.Sample
	for at := int64(0); at < 12e9; at += 10e6 {
		if at < 6e9 || at >= 7e9 {
			samples = append(samples,
				sample.Sample{Intended: at, Start: at, Latency: 5e6, Op: sample.OpLock},
				sample.Sample{Intended: at + 5e6, Start: at + 5e6, Latency: 4e6, Op: sample.OpUnlock})
		}
	}
	err = errors.Join(w.Started(time.Now(), ""), w.PhaseStarted(0, 0), w.Offered(0, record.Offered{Rate: 100}))
	for name, value := range values {
		err = errors.Join(err, w.PhaseValue(record.PhaseValue{Phase: phase, Name: name, Value: value}))
	}
	err = errors.Join(err,
		w.Chunk(sample.Header{Count: len(samples)}, sample.NewEncoder().Append(nil, samples)),
		w.Fault(record.Fault{Phase: phase, Action: "pause", Injected: 6 * time.Second}),
		w.PhaseEnded(0, 12*time.Second, int64(len(samples)), 0),
		w.Finish(t.Context(), record.Complete, ""),
	)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestStoredTotalsAreReadWithALockCountedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		stored     map[string]float64
		storedRate float64
	}{
		"0.14.0":       {map[string]float64{metric.SlowestSecond: 180, metric.NodeCPU: 500, metric.DiskSize: 7}, 200},
		"this release": {map[string]float64{metric.SlowestSecond: 90, metric.NodeCPU: 1000, metric.DiskSize: 7, metric.CountedOnce: 1}, 100},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			a := archiveLocks(t, c.stored)
			account, accountErr := a.Account(ctx, 1)
			stored, storedErr := a.storedFaults(ctx)
			nodeCPU, nodeErr := a.NodeCPU(ctx)
			verified, verifyErr := a.Verify(ctx, nil)
			if err := errors.Join(accountErr, storedErr, nodeErr, verifyErr); err != nil {
				t.Fatal(err)
			}
			got := map[string]float64{}
			for _, v := range account.PhaseValues {
				got[v.Name] = v.Value
			}
			want := map[string]float64{metric.SlowestSecond: 90, metric.NodeCPU: 1000, metric.DiskSize: 7}
			if !maps.Equal(got, want) || len(nodeCPU) != 1 || nodeCPU[0].Value != 1000 {
				t.Errorf("got %v and %v, want %v", got, nodeCPU, want)
			}
			if impact := account.Faults[0].Recovery; impact.RateBefore != 100 || impact.LostOps != 100 {
				t.Errorf("got %+v, want a rate of 100 and 100 lost operations", impact)
			}
			if rate := stored[0].Recovery.RateBefore; rate != c.storedRate || len(verified.Problems) > 0 {
				t.Errorf("the stored rate is %g, want %g; problems: %v", rate, c.storedRate, verified.Problems)
			}
		})
	}
}

func TestAnOldSlowestSecondOfClientGroupsIsUnknown(t *testing.T) {
	twice := countedTwice{{1, "p"}: {share: 0.5, grouped: true}}
	for name, want := range map[string]bool{metric.SlowestSecond: false, metric.NodeCPU: true} {
		if _, known := twice.convertValue(record.PhaseValue{RunID: 1, Phase: "p", Name: name, Value: 1}); known != want {
			t.Errorf("%s is known: %t", name, known)
		}
	}
}
