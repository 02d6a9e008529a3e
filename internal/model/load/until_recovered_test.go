package load

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func TestUntilRecovered(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Phase)
		valid  bool
	}{
		"valid":               {func(*Phase) {}, true},
		"as a plugin sees it": {func(p *Phase) { p.Faults, p.Faulty = nil, true }, true},
		"without faults":      {func(p *Phase) { p.Faults = nil }, false},
		"without for":         {func(p *Phase) { p.For, p.Ops = 0, 5 }, false},
		"shorter than for":    {func(p *Phase) { p.For = time.Hour }, false},
		"negative":            {func(p *Phase) { p.UntilRecovered = -1 }, false},
		"with a ramp":         {func(p *Phase) { p.ActiveTo = 3 }, false},
	} {
		p := Phase{Mix: []Share{{Op: sample.OpSet, Weight: 1}}, For: time.Second, UntilRecovered: time.Minute, Faults: []PlannedFault{{Do: Kill, To: ToAll}}}
		c.change(&p)
		l := &Load{Keys: Keys{Space: SpaceThread}, Phases: []Phase{p}}
		if broken := p.Breach(l); (broken == nil) != c.valid || broken != nil && broken.Field != "until-recovered" {
			t.Errorf("%s: got %v", name, broken)
		}
		if c.valid && (p.Longest() != time.Minute || !slices.Contains(l.Features(), FeatureUntilRecovered)) {
			t.Errorf("%s: lasts up to %v, and needs %v", name, p.Longest(), l.Features())
		}
	}
}
