package experiment_test

import (
	"math"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestParseKeyPrefix(t *testing.T) {
	longest := "/" + strings.Repeat("x", experiment.MaxPrefixBytes-1)
	for text, want := range map[string]string{
		"/team/bench": "/team/bench", "/team/bench/": "/team/bench", "/A.b_c-1": "/A.b_c-1", longest: longest,
		"": "", "/": "", "//": "", "team": "", "/a//b": "", "/a/..": "", "/./a": "", "/a b": "", "/ä": "", "/a*": "", "/a\n": "",
		longest + "x": "", strings.Repeat("/a", experiment.MaxPrefixParts+1): "",
	} {
		if got, err := experiment.ParseKeyPrefix(text); got != want || (err != nil) != (want == "") {
			t.Errorf("ParseKeyPrefix(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestKeyPrefixLimitsTheDepth(t *testing.T) {
	for depth, fits := range map[string]bool{"15": true, "16": false} {
		_, err := plantest.ParseAndPlan("name: x\nstores: a\nkey_prefix: /team/bench\nworkloads: [{workload: list-depth, params: {depth: " + depth + "}}]\n")
		if (err == nil) != fits || !fits && !strings.Contains(err.Error(), "would have 21 parts") {
			t.Errorf("depth %s: %v", depth, err)
		}
	}
}

func TestKeysFitBelowTheLongestPrefix(t *testing.T) {
	prefix := safety.KeyPrefix(driver.Setup{External: true, KeyPrefix: "/" + strings.Repeat("x", experiment.MaxPrefixBytes-1)}, math.MaxInt64)
	g := load.NewGenerator(&load.Load{
		Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential, Depth: int(load.Limits.Depth.Max), FanOut: int(load.Limits.FanOut.Max)},
		Phases: []load.Phase{{Ops: 1, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}},
	}, 1, protocol.MaxThreads-1, protocol.MaxThreads, prefix)
	g.StartPhase(0)
	if allocs := testing.AllocsPerRun(10, func() { g.Next() }); allocs > 0 {
		t.Errorf("naming a key allocates %v times", allocs)
	}
	const moreDigits = 19 - 8 // extra digits in the highest possible key number
	if key := string(g.Key()); !strings.HasPrefix(key, prefix+"/") || len(key)+moreDigits > 250 || strings.Count(key, "/") > experiment.MaxKeyParts {
		t.Errorf("key %s has %d bytes", key, len(key))
	}
}
