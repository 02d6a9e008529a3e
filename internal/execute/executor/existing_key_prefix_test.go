package executor

import (
	"context"
	"math"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/workloads"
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

func TestSimultaneousRunsHaveTheirOwnDirectories(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock does not advance
		setup := driver.Setup{External: true}
		first, second := safety.KeyPrefix(setup, 1), safety.KeyPrefix(setup, 1)
		if first == second {
			t.Errorf("both runs use %s", first)
		}
		if got, _ := setup.RunPrefix(first + "/k/1"); got != first {
			t.Errorf("the directory %s is recognized as %q", first, got)
		}
	})
}

func TestKeysFitBelowTheLongestPrefix(t *testing.T) {
	prefix := safety.KeyPrefix(driver.Setup{External: true, KeyPrefix: "/" + strings.Repeat("x", experiment.MaxPrefixBytes-1)}, math.MaxInt64)
	g := load.NewGenerator(&load.Load{
		Keys:   load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential, Depth: int(load.Limits.Depth.Most), FanOut: int(load.Limits.FanOut.Most)},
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

func TestKeyPrefixLimitsTheDepth(t *testing.T) {
	for depth, fits := range map[string]bool{"15": true, "16": false} {
		_, err := parseAndPlan("name: x\nstores: a\nkey_prefix: /team/bench\nworkloads: [{workload: list-depth, params: {depth: " + depth + "}}]\n")
		if (err == nil) != fits || !fits && !strings.Contains(err.Error(), "would have 21 parts") {
			t.Errorf("depth %s: %v", depth, err)
		}
	}
}

func parseAndPlan(source string) (*experiment.Plan, error) {
	spec, err := parse(source)
	if err != nil {
		return nil, err
	}
	return experiment.NewPlan(spec)
}

func TestKeyPrefixSurvivesResume(t *testing.T) {
	plan, err := parseAndPlan("name: x\nstores: a\nkey_prefix: /team/bench/\nsetups: [{endpoints: {a: 'far:1'}}]\nworkloads: [create-set-delete]\n")
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := experiment.ParsePlan([]byte(strings.Replace(string(document), `"/team/bench"`, `"/team/.."`, 1)), workloads.Find); err == nil {
		t.Error("an archived plan with an invalid prefix was accepted")
	}
	if plan, err = experiment.ParsePlan(document, workloads.Find); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	var request protocol.RunRequest
	w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
		request = r
		return steady(ctx, r, sink)
	}
	if _, err := w.Execute(t.Context(), plan); err != nil {
		t.Fatal(err)
	}
	if request.Setup.Root() != "/team/bench" || !strings.HasPrefix(request.KeyPrefix, "/team/bench/1-") {
		t.Errorf("the root is %s, and the run's keys are below %s", request.Setup.Root(), request.KeyPrefix)
	}
	expect(t, "cleanup", w.asked("clean"), "clean /team/bench/1")
}
