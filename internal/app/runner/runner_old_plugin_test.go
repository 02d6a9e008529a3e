//go:build !short

package runner

import (
	"errors"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/plugins/zookeeper"
	"github.com/benchctl/benchctl/workloads"
)

func TestAPluginThatLacksAFeatureIsAUsageError(t *testing.T) {
	definition, err := workloads.Find("create-set-delete")
	testenv.Must(t, err)
	for name, c := range map[string]struct {
		lacks   load.Feature
		params  map[string][]string
		refused bool
	}{
		"a current plugin":    {},
		"the default warm-up": {lacks: load.FeatureFullSpeed, refused: true},
		"the user's warm-up":  {lacks: load.FeatureFullSpeed, params: map[string][]string{"warmup": {"1s"}}},
	} {
		t.Run(name, func(t *testing.T) {
			d := declaringDriver{zookeeper.Driver(), protocol.Describe(zookeeper.Driver()), map[string]func() (driver.Guarantees, int, error){}}
			d.description.LoadFeatures = moreslices.Filter(load.Features, func(f load.Feature) bool { return f != c.lacks })
			spec := experiment.Defaults()
			spec.Stores = []string{"zookeeper"}
			spec.Setups[0].Nodes = []int{1}
			spec.Workloads = []experiment.Workload{{Definition: definition, Params: c.params}}
			job, err := Runner{}.Prepare(launcher.WithModel(t.Context(), declaringDrivers{"zookeeper": d}), spec)
			if err == nil {
				job.Close()
			}
			hinted := slices.ContainsFunc(usererr.HintOf(err), func(h usererr.Hint) bool { return h.Remedy == usererr.ChooseWarmUp })
			if (err != nil) != c.refused || errors.Is(err, ErrRejected) != c.refused || hinted != c.refused {
				t.Errorf("got %v, with the hint: %t", err, hinted)
			}
		})
	}
}
