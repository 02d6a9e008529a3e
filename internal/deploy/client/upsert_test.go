package client

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/workload"
)

const (
	shared = "space: shared, count: 20, choose: uniform"
	latest = "space: shared, count: 20, choose: latest"
	thread = "space: thread"
	fill   = "{name: fill, fill: true, mix: {create: 1}}, "
	auto   = "{name: warm, warmup: true, for: auto, mix: {put: 1}}, "
)

func mixed(mix string) string { return "{name: p, ops: 9, mix: {" + mix + "}}" }

func grouped(a, b string) string {
	return "{name: p, ops: 9, groups: [{name: a, threads: 1, " + a + "}, {name: b, threads: 1, " + b + "}]}"
}

func bind(t *testing.T, keys, phases string) *load.Load {
	t.Helper()
	d, err := workload.Parse("w.yaml", []byte("{name: w, version: 1, summary: s, source: s, values: {size: 16}, keys: {"+keys+"}, phases: ["+phases+"]}"))
	if err != nil {
		t.Fatal(err)
	}
	l, _, err := d.Bind(nil)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestReplacement(t *testing.T) {
	const (
		refused = 0
		puts    = "mix: {put: 1}"
	)
	for name, c := range map[string]struct {
		keys, phases string
		want         sample.Op
		overwrites   bool // in phase p
	}{
		"filled keys":           {shared, fill + auto + mixed("put: 1, get: 3"), sample.OpSet, true},
		"own keys come and go":  {shared, fill + mixed("put: 1, create: 1, delete: 1"), sample.OpSet, true},
		"set in another phase":  {shared, fill + auto + mixed("set: 1"), sample.OpSet, true},
		"latest filled keys":    {latest, fill + mixed("put: 1"), sample.OpSet, true},
		"groups":                {shared, fill + grouped(puts, "mix: {get: 1}"), sample.OpSet, true},
		"new keys":              {thread, auto + mixed("put: 1"), sample.OpCreate, false},
		"no fill":               {shared, mixed("put: 1"), refused, false},
		"fill comes too late":   {shared, auto + fill + mixed("put: 1"), refused, true},
		"set in the mix":        {shared, fill + mixed("put: 1, set: 1"), refused, true},
		"set in another group":  {shared, fill + grouped(puts, "mix: {set: 1}"), refused, true},
		"latest own keys":       {latest, fill + mixed("put: 1, create-ephemeral: 1"), refused, false},
		"new keys and reads":    {thread, mixed("put: 1, get: 1"), refused, false},
		"another group creates": {thread, grouped(puts, "mix: {create: 1}"), refused, false},
		"both kinds of key":     {shared, fill + grouped(puts, puts+", keys: {"+thread+"}"), refused, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := bind(t, c.keys, c.phases)
			if got := OnlyOverwrites(l, l.Phases[len(l.Phases)-1]); got != c.overwrites {
				t.Errorf("OnlyOverwrites = %v", got)
			}
			op, err := PutReplacement(l)
			if op != c.want || (err != nil) != (c.want == refused) {
				t.Fatalf("got %v, %v; want %v", op, err, c.want)
			}
			if err != nil {
				return
			}
			expectEquivalent(t, l, replacePuts(l, op), op)
			if !reflect.DeepEqual(l, bind(t, c.keys, c.phases)) {
				t.Error("the original load has changed")
			}
		})
	}
}

// expectEquivalent checks that both loads send the same keys and values, and get the same storage budget.
func expectEquivalent(t *testing.T, original, replaced *load.Load, op sample.Op) {
	t.Helper()
	err := replaced.Validate()
	if err != nil || slices.Contains(replaced.Ops(), sample.OpPut) {
		t.Fatalf("operations %v: %v", replaced.Ops(), err)
	}
	for _, cost := range []driver.WriteCost{{}, {History: true}, {Tombstones: true}} {
		if quota.Weights(cost, original, original.Phases) != quota.Weights(cost, replaced, replaced.Phases) {
			t.Errorf("the budgets differ for %+v", cost)
		}
	}
	for thread := range 2 {
		a := load.NewGenerator(original, 7, thread, 2, "/p")
		b := load.NewGenerator(replaced, 7, thread, 2, "/p")
		for i, phase := range original.Phases {
			a.StartPhase(i)
			b.StartPhase(i)
			for range 200 {
				want, _ := a.Next()
				got, _ := b.Next()
				if got == op && phase.Has(sample.OpPut) {
					got = sample.OpPut
				}
				if got != want || !bytes.Equal(a.Key(), b.Key()) || !bytes.Equal(a.Value(), b.Value()) {
					t.Fatalf("phase %s: got %s %s, want %s %s", phase.Name, got, b.Key(), want, a.Key())
				}
			}
		}
	}
}

func TestClimbLimitsFollowThePut(t *testing.T) {
	limit := func(ops ...sample.Op) load.ClimbLimit { return load.ClimbLimit{Ops: ops} }
	l := bind(t, shared, fill+mixed("put: 1, get: 1"))
	l.ClimbLimits = []load.ClimbLimit{limit(sample.OpGet), limit(sample.OpPut), limit(sample.OpSet)}
	want := []load.ClimbLimit{limit(sample.OpGet), limit(sample.OpPut, sample.OpSet)}
	if got := replacePuts(l, sample.OpSet).ClimbLimits; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
