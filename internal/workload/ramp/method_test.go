package ramp

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestMethodSetsTheLengthsAndRatesOfSteps(t *testing.T) {
	type step struct {
		Seconds, Rate float64
		Climbs        bool
	}
	l := loadOf(openLoop("p", 4, sets))
	l.Phases[1].For = 30 * time.Second
	for text, want := range map[string][]step{
		"pooled":            {{10, 1, false}, {30, 4, false}, {10, 8, true}},
		"pooled hold=5m0s":  {{30, 1, false}, {300, 4, false}, {30, 8, true}},
		"pooled hold=1s":    {{10, 1, false}, {30, 4, false}, {10, 8, true}},
		"pooled enough=30s": {{40, 1, false}, {30, 4, false}, {15, 8, true}},
		"pooled raise:=5":   {{10, 5, false}, {30, 20, false}, {10, 40, true}},
	} {
		m, err := ParseMethod(text)
		if err != nil || m.String() != text {
			t.Fatalf("%q is parsed as %q: %v", text, m, err)
		}
		expanded, err := m.Expand(l, []float64{0.25, 2})
		if err != nil {
			t.Fatal(err)
		}
		var got []step
		for _, p := range expanded.Phases[1:][:len(want)] {
			got = append(got, step{p.For.Seconds(), p.Rate, p.Climbs})
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
	}
}

func FuzzParseMethod(f *testing.F) {
	for _, text := range []string{"pooled hold=5m enough=5s raise:writes=3", "hold=-1s", "raise:a=NaN", "raise:a=0.5", "other"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		m, err := ParseMethod(text)
		if err != nil {
			return
		}
		again, err := ParseMethod(m.String())
		if err != nil || !cmp.Equal(m, again) {
			t.Errorf("%q becomes %q, and then %q: %v", text, m, again, err)
		}
	})
}
