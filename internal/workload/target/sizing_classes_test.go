package target

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestUnlocksAreAClassOfTheirOwn(t *testing.T) {
	phase := load.Phase{Name: "p", Mix: []load.Share{{Op: sample.OpLock, Weight: 1}, {Op: sample.OpGet, Weight: 3}}}
	clients := Clients{Phase: "p", Ops: Recorded([]sample.Op{sample.OpLock, sample.OpGet}, false), Offered: 100}
	classes := Scope{Clients: []Clients{clients}}.Classes()
	if len(classes) != 3 {
		t.Fatalf("got %+v, want 3 classes", classes)
	}
	for op, want := range map[sample.Op]float64{sample.OpGet: 75, sample.OpLock: 25, sample.OpUnlock: 25} {
		class := classes[slices.IndexFunc(classes, func(c Class) bool { return c.Has(op) })]
		if got := class.Rates(phase)[""]; got != want {
			t.Errorf("the class of %s has %g requests per second, want %g", op, got, want)
		}
	}
}
