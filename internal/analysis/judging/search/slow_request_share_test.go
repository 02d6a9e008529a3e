package search

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// deployment returns blocks of 500 requests, of which the given numbers were slow.
func deployment(slow ...int64) (tail Tail) {
	for _, n := range slow {
		tail = append(tail, ramp.Block{Requests: 500, Slow: n})
	}
	return tail
}

func steady(slow int64, blocks int) Tail { return slices.Repeat(deployment(slow), blocks) }

func TestLocate(t *testing.T) {
	for name, c := range map[string]struct {
		deployments []Tail
		want        judge.Position
	}{
		"no slow request":               {[]Tail{steady(0, 6), steady(0, 6)}, judge.Within},
		"a short burst":                 {[]Tail{deployment(0, 12, 0, 1, 0, 0), steady(0, 6)}, judge.Within},
		"one long stall":                {[]Tail{deployment(0, 200, 0, 0, 0, 0), steady(0, 6)}, judge.Across},
		"at the limit":                  {[]Tail{steady(5, 6), steady(5, 6)}, judge.Across},
		"near the limit":                {[]Tail{steady(4, 6), steady(4, 6)}, judge.Across},
		"near the limit, but for long":  {[]Tail{steady(4, 60), steady(4, 60)}, judge.Within},
		"always slow":                   {[]Tail{steady(15, 6), steady(15, 6)}, judge.Beyond},
		"always slow, with a stall":     {[]Tail{deployment(15, 500, 15, 15, 15, 15), steady(15, 6)}, judge.Beyond},
		"deployments that differ":       {[]Tail{steady(100, 6), steady(0, 6)}, judge.Across},
		"two slow deployments of three": {[]Tail{steady(100, 6), steady(0, 6), steady(50, 6)}, judge.Beyond},
		"one slow deployment of three":  {[]Tail{steady(9, 60), steady(0, 60), steady(0, 60)}, judge.Across},
		"too few requests":              {[]Tail{{{Requests: FewestRequests(0.01) - 1}}}, judge.Across},
		"just enough requests":          {[]Tail{{{Requests: FewestRequests(0.01)}}}, judge.Within},
		"no request":                    {[]Tail{{{}}}, judge.Unknown},
	} {
		if got := Locate(c.deployments, ramp.Allowed(99)); got != c.want {
			t.Errorf("%s: position %v, want %v", name, got, c.want)
		}
	}
}

func TestLawsOfTheTail(t *testing.T) {
	random := rand.New(rand.NewPCG(76, 1))
	seen := map[judge.Position]bool{}
	for range 500 {
		scale := 12 * random.Float64()
		deployments := make([]Tail, 1+random.IntN(3))
		for i := range deployments {
			for range ramp.BlockCount(0) {
				deployments[i] = append(deployments[i], deployment(int64(scale*random.ExpFloat64()))...)
			}
		}
		before := Locate(deployments, 0.01)
		seen[before] = true
		all := slices.Concat(deployments...)
		low, high := all.Bounds()
		if low > all.Share() || high < all.Share() {
			t.Fatalf("%v: the interval from %v to %v excludes the share", all, low, high)
		}
		if Locate(append(slices.Clone(deployments), steady(0, ramp.BlockCount(0))), 0.01) > before {
			t.Fatalf("%v: a flawless deployment worsens the position", deployments)
		}
		block := &deployments[0][random.IntN(ramp.BlockCount(0))]
		block.Slow += random.Int64N(block.Requests - block.Slow)
		if Locate(deployments, 0.01) < before {
			t.Fatalf("%v: more slow requests improve the position", deployments)
		}
	}
	if len(seen) != 3 {
		t.Errorf("the cases cover only the positions %v", seen)
	}
}
