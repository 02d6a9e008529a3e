package ramp

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func openLoop(name string, rate float64, mix ...load.Share) load.Phase {
	return load.Phase{Name: name, Mix: mix, For: 10 * time.Second, Rate: rate, Per: load.PerTotal, Arrivals: load.ProcessPoisson}
}

var (
	gets = load.Share{Op: sample.OpGet, Weight: 1}
	sets = load.Share{Op: sample.OpSet, Weight: 1}
)

func loadOf(phases ...load.Phase) *load.Load {
	fill := load.Phase{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}
	return &load.Load{
		Name:    "example",
		Version: 1,
		Keys:    load.Keys{Space: load.SpaceShared, Count: 10, Choose: load.ChooseUniform},
		Values:  load.Values{Size: 10},
		Phases:  append([]load.Phase{fill}, phases...),
	}
}

func namesOf(l *load.Load) string {
	var names []string
	for _, p := range l.Phases {
		names = append(names, p.Name)
	}
	return strings.Join(names, " ")
}

func TestExpandOrdersThePhases(t *testing.T) {
	closed := load.Phase{Name: "scan", Mix: []load.Share{gets}, For: time.Second}
	for name, c := range map[string]struct {
		phases []load.Phase
		want   string
	}{
		"one phase":    {[]load.Phase{openLoop("load", 100, sets)}, "fill load_0.5x load load_2x load_failover"},
		"only reads":   {[]load.Phase{openLoop("load", 100, gets)}, "fill load_0.5x load load_2x"},
		"two phases":   {[]load.Phase{openLoop("a", 100, sets), openLoop("b", 50, gets)}, "fill a_0.5x b_0.5x a b a_2x b_2x a_failover"},
		"closed loops": {[]load.Phase{openLoop("load", 100, sets), closed}, "fill load_0.5x load scan load_2x load_failover"},
	} {
		t.Run(name, func(t *testing.T) {
			expanded, err := Expand(loadOf(c.phases...), []float64{2, 0.5})
			if err != nil {
				t.Fatal(err)
			}
			if got := namesOf(expanded); got != c.want {
				t.Errorf("phases %q, want %q", got, c.want)
			}
		})
	}
}

func TestExpandMultipliesEveryRate(t *testing.T) {
	l := loadOf(load.Phase{Name: "load", For: 10 * time.Second}.WithGroups([]load.Phase{
		{Name: "writers", Mix: []load.Share{sets}, Rate: 5, Per: load.PerThread, Arrivals: load.ProcessPoisson},
		{Name: "readers", Mix: []load.Share{gets}, Rate: 900, Per: load.PerTotal, Arrivals: load.ProcessPoisson},
	}))
	l.Phases = l.Phases[1:]
	l.Groups = []load.Group{{Name: "writers", Threads: 20, Keys: l.Keys, Values: l.Values}, {Name: "readers", Threads: 4, Keys: l.Keys, Values: l.Values}}
	expanded, err := Expand(l, []float64{0.25, 0.75, 4})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range expanded.Phases {
		role := RoleOf(p.Name)
		if got := expanded.Offered(p, 24); math.Abs(got-1000*role.Multiple) > 1e-6 || role.Origin != "load" {
			t.Errorf("phase %s has the role %+v and offers %v a second", p.Name, role, got)
		}
		if role.Failover != (len(p.Faults) == 1) {
			t.Errorf("phase %s has the faults %v", p.Name, p.Faults)
		}
	}
	if got := l.Offered(l.Phases[0], 24); got != 1000 {
		t.Errorf("the original load now offers %v a second", got)
	}
	if writes, reads := Rates(expanded, 24); writes != 100 || reads != 900 {
		t.Errorf("the stated load has %v writes and %v reads, want 100 and 900", writes, reads)
	}
}

func TestExpandRejects(t *testing.T) {
	faulty := openLoop("load", 100, sets)
	faulty.Faults = []load.PlannedFault{{Do: load.Kill, To: load.ToAny, At: time.Second}}
	search := openLoop("load", 100, sets)
	search.Until = &load.Bound{Of: "p99", Below: time.Second}
	for cause, phase := range map[string]load.Phase{
		"faults": faulty,
		"until":  search,
		"rate":   {Name: "load", Mix: []load.Share{sets}, For: time.Second},
		"10,000": openLoop("load", load.Limits.Rate.Max, sets),
	} {
		_, err := Expand(loadOf(phase), []float64{2})
		if err == nil || !strings.Contains(strings.ReplaceAll(err.Error(), "10000", "10,000"), cause) {
			t.Errorf("got %v, want an error about %s", err, cause)
		}
	}
}

func TestAChoiceKeepsTheWorkloadsOwnPhases(t *testing.T) {
	expanded, err := Expand(loadOf(openLoop("load", 100, sets)), []float64{0.5, 2, 4})
	if err != nil {
		t.Fatal(err)
	}
	for want, choice := range map[string]Choice{
		"fill load":                       {},
		"fill load load_4x load_failover": {Multiples: []float64{4}, Failover: true},
		"fill load_0.5x load":             {Multiples: []float64{0.5}},
	} {
		if got := namesOf(choice.Of(expanded)); got != want {
			t.Errorf("%+v has the phases %q, want %q", choice, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"", "0.25 0.5 1 2 4", "2x 0.5×", "NaN", "0", "1e9", "-1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		multiples, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(Format(multiples))
		if err != nil || !slices.Equal(multiples, again) || !slices.Contains(multiples, Stated) {
			t.Fatalf("%q gives %v, and then %v (%v)", text, multiples, again, err)
		}
		for _, multiple := range multiples {
			if got := RoleOf(scale(load.Phase{Name: "load"}, multiple).Name).Multiple; got != multiple {
				t.Errorf("the phase at %v has the multiple %v", multiple, got)
			}
		}
	})
}
