package load

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func TestPhasesThatAreExpectedToChangeAreNotStationary(t *testing.T) {
	plain := Phase{For: time.Second, Mix: []Share{{Op: sample.OpSet, Weight: 1}}}
	with := func(change func(*Phase)) Phase {
		p := plain
		change(&p)
		return p
	}
	at := func(rate float64) Phase { return with(func(p *Phase) { p.Rate = rate }) }
	faulty := with(func(p *Phase) { p.Faulty = true })
	for name, c := range map[string]struct {
		before, own Phase
		want        bool
	}{
		"a closed loop":           {plain, plain, true},
		"after a lighter load":    {at(10), at(20), true},
		"after a warm-up":         {with(func(p *Phase) { p.Warmup = true }), at(20), true},
		"after a heavier load":    {at(40), at(20), false},
		"after a closed loop":     {plain, at(20), false},
		"a fault":                 {plain, faulty, false},
		"after a fault":           {faulty, plain, false},
		"more and more threads":   {plain, with(func(p *Phase) { p.ActiveTo = 4 }), false},
		"a step of a climb":       {plain, with(func(p *Phase) { p.Climbs = true }), false},
		"threads that end singly": {plain, with(func(p *Phase) { p.For = 0 }), false},
		"deletes":                 {plain, with(func(p *Phase) { p.Mix = []Share{{Op: sample.OpDelete, Weight: 1}} }), false},
	} {
		l := &Load{Phases: []Phase{c.before, c.own}}
		if got := l.IsStationary(1, 4); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
