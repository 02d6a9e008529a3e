package experiment_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestOnlyAWorkloadThatNeedsAMissingFeatureIsRefused(t *testing.T) {
	const feature = load.FeatureStrictRateSearch
	without := moreslices.Filter(load.Features, func(f load.Feature) bool { return f != feature })
	for name, c := range map[string]struct {
		workload string
		features []load.Feature
		refused  bool
	}{
		"a search with the feature":    {"find-max-rate", load.Features, false},
		"a search without the feature": {"find-max-rate", without, true},
		"another workload, without it": {"ycsb-a", without, false},
	} {
		t.Run(name, func(t *testing.T) {
			plan, err := plantest.ParseAndPlan("name: x\nstores: a\nworkloads: [" + c.workload + "]\n")
			if err != nil {
				t.Fatal(err)
			}
			_, err = plan.DriverSetup(protocol.Description{Name: "a", Ops: sample.Ops(), LoadFeatures: c.features}, plan.Runs[0])
			if !c.refused {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			_, refused := errors.AsType[*experiment.Refused](err)
			if !refused || !strings.Contains(err.Error(), string(feature)) {
				t.Errorf("got %v, want a refusal that names %s", err, feature)
			}
		})
	}
}

func TestLockNeedsANewPluginAndOtherThreadsOnlyForItsParameters(t *testing.T) {
	isNew := func(f load.Feature) bool { return f == load.FeatureHold || f == load.FeatureAutoThreads }
	old := protocol.Description{Name: "a", Ops: sample.Ops(), LoadFeatures: moreslices.Filter(load.Features, func(f load.Feature) bool { return !isNew(f) })}
	for settings, want := range map[string]struct {
		threads []int
		lacks   load.Feature
	}{
		"threads: 4":                       {[]int{4}, ""},
		"threads: 4, params: {hold: 5ms}":  {[]int{4}, load.FeatureHold},
		"params: {rate: 200}":              {[]int{62}, load.FeatureAutoThreads},
		"params: {rate: 200, hold: 1s}":    {[]int{290}, load.FeatureHold},
		"threads: 10, params: {rate: 200}": {[]int{10}, load.FeatureAutoThreads},
	} {
		plan, err := plantest.ParseAndPlan("name: x\nstores: a\nworkloads: [{workload: lock, nodes: 1, " + settings + "}]\n")
		if err != nil {
			t.Fatal(err)
		}
		var threads []int
		for _, run := range plan.Runs {
			threads = append(threads, run.Threads)
		}
		_, err = plan.DriverSetup(old, plan.Runs[0])
		needsFeature := err != nil && strings.Contains(err.Error(), "the feature `"+string(want.lacks))
		if !slices.Equal(threads, want.threads) || needsFeature != (want.lacks != "") {
			t.Errorf("%s: threads %v and error %v, want %+v", settings, threads, err, want)
		}
	}
}
