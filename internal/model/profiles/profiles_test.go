package profiles

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/pprof/profile"

	"github.com/benchctl/benchctl/internal/model/record"
)

// heap returns a profile with allocated and used bytes for each stack, which is written
// from the leaf to the root.
func heap(t *testing.T, stacks map[string][]int64) []byte {
	t.Helper()
	p := &profile.Profile{
		PeriodType: &profile.ValueType{Type: "space", Unit: "bytes"},
		SampleType: []*profile.ValueType{{Type: allocated, Unit: "bytes"}, {Type: "inuse_space", Unit: "bytes"}},
	}
	for stack, values := range stacks {
		s := &profile.Sample{Value: values}
		for name := range strings.FieldsSeq(stack) {
			id := uint64(len(p.Function) + 1)
			f := &profile.Function{ID: id, Name: name}
			l := &profile.Location{ID: id, Line: []profile.Line{{Function: f}}}
			p.Function, p.Location, s.Location = append(p.Function, f), append(p.Location, l), append(s.Location, l)
		}
		p.Sample = append(p.Sample, s)
	}
	data, err := encode(p)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestDeltaByFunction(t *testing.T) {
	before := heap(t, map[string][]int64{"put main": {100, 40}, "start main": {70, 0}})
	after := heap(t, map[string][]int64{"put main": {130, 50}, "start main": {70, 0}, "walk walk main": {8, 1}})
	delta, err := Join(before, [][]byte{after})
	if err != nil {
		t.Fatal(err)
	}
	of := func(run int64, node string) record.Profile {
		return record.Profile{RunID: run, Phase: "set", Node: node, Kind: "heap", Format: Pprof, Data: delta}
	}
	all := []record.Profile{of(1, "node-1"), of(1, "node-2"), of(2, "node-1"), of(2, "node-2")}
	got, err := Functions(all, 1, "set", "heap")
	want := map[string]Value{"put": {60, 60}, "walk": {16, 16}, "main": {0, 76}}
	if err != nil || got.Type != allocated || got.Total != 76 || !maps.Equal(got.Functions, want) {
		t.Errorf("got %+v, %v, want %v", got, err, want)
	}
	if _, err := Functions(all, 1, "set", "cpu"); !errors.Is(err, ErrNone) {
		t.Errorf("a missing kind gives %v", err)
	}

	mean, err := Mean(all)
	if err != nil {
		t.Fatal(err)
	}
	p, err := profile.ParseData(mean)
	if err != nil {
		t.Fatal(err)
	}
	sums := make([]int64, 2)
	for _, s := range p.Sample {
		if s.HasLabel("node", "node-2") {
			sums[0], sums[1] = sums[0]+s.Value[0], sums[1]+s.Value[1]
		}
	}
	if !slices.Equal(sums, []int64{38, 51}) {
		t.Errorf("node-2 has %v bytes allocated and in use per run, want [38 51]", sums)
	}
}

func TestJoinRejectsOtherData(t *testing.T) {
	if _, err := Join(nil, [][]byte{[]byte("404 page not found")}); err == nil {
		t.Error("no error")
	}
}
