package client

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// labelerOfSets returns the labeler of a load that has put in phase 1 and set in phase 2.
func labelerOfSets(t testing.TB) *putLabeler {
	t.Helper()
	l := &load.Load{Keys: load.Keys{Space: load.SpaceShared, Count: 1}, Phases: []load.Phase{
		{Name: "fill", Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}},
		{Name: "put", Mix: []load.Share{{Op: sample.OpPut, Weight: 0.5}, {Op: sample.OpGet, Weight: 0.5}}},
		{Name: "set", Mix: []load.Share{{Op: sample.OpSet, Weight: 0.5}, {Op: sample.OpGet, Weight: 0.5}}},
	}}
	_, labeler, err := replacePut(protocol.RunRequest{Load: l, ReplacePut: true})
	if err != nil {
		t.Fatal(err)
	}
	return labeler
}

func TestOnlyReplacedPutsAreRelabeled(t *testing.T) {
	labeler := labelerOfSets(t)
	samples := func(op sample.Op) []sample.Sample {
		return []sample.Sample{at(0, op, sample.OK), at(1, sample.OpGet, sample.OK), at(2, op, sample.Timeout)}
	}
	for phase, want := range map[int]sample.Op{1: sample.OpPut, 2: sample.OpSet} {
		event := chunk(phase, 0, 0, samples(sample.OpSet)...)
		labeler.relabel(event, samples(sample.OpSet))
		got, err := sample.NewDecoder().Decode(nil, event.GetChunk().Data)
		if err != nil || !slices.Equal(got, samples(want)) {
			t.Errorf("samples of %s: %v, %v", want, got, err)
		}

		event = protocol.Failure(phase, sample.OpSet, sample.Timeout, record.Failure{Count: 1})
		labeler.relabel(event, nil)
		if got := sample.Op(event.GetFailure().Op); got != want {
			t.Errorf("failure of %s: %s", want, got)
		}
	}
	for phase, want := range map[string][]string{"put": {"put"}, "set": {"set"}, "": {"set", "put"}} {
		event := protocol.End(protocol.Finished{WarningDetails: []record.Warning{{Phase: phase, Ops: []string{"set"}}}})
		labeler.relabel(event, nil)
		if got := event.GetFinished().WarningDetails[0].Ops; !slices.Equal(got, want) {
			t.Errorf("warning about phase %q: got %v, want %v", phase, got, want)
		}
	}
}

func BenchmarkRelabelChunk(b *testing.B) {
	labeler := labelerOfSets(b)
	samples := make([]sample.Sample, 4096)
	for i := range samples {
		samples[i] = at(int64(2*i), sample.OpSet, sample.OK)
		samples[i].Latency += int64(i*i*7919) % 999_983
	}
	event := chunk(1, 0, 0, samples...)
	b.ReportAllocs()
	for b.Loop() {
		labeler.relabel(event, samples)
	}
}
