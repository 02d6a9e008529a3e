package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestColdStoreWarning(t *testing.T) {
	const (
		header = "name: n\nversion: 1\nvalues: {size: 5}\nkeys: {space: shared, count: 9}\nphases:\n- {name: fill, warmup: true, mix: {create: 1}, fill: true}\n"
		writes = "- {name: writes, mix: {set: 1}, for: 1s}\n"
		reads  = "- {name: reads, mix: {get: 1}, for: 1s}\n"
		light  = "- {name: writes, mix: {set: 1}, for: 1s, rate: 100}"
		both   = "go,jvm"
	)
	for name, c := range map[string]struct{ phases, stores, warmUp, want string }{
		"the default":      {writes, both, "", ""},
		"none":             {writes, both, "0s", "leave the warm-up unset"},
		"an added one":     {writes + reads, both, "auto", ""},
		"no comparison":    {writes, "jvm", "0s", ""},
		"no JIT compiler":  {writes, "go,c", "0s", ""},
		"too short":        {writes, both, "1s", "phase writes"},
		"too slow":         {light, both, "auto", "phase writes"},
		"the size on disk": {writes + "answers: {figures: [disk-size]}", both, "", "size on disk"},
		"slow, by default": {light, both, "", ""},
		"own, only writes": {"- {name: w, warmup: true, mix: {set: 1}, for: auto}\n" + writes + reads, both, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			definition, err := workload.Parse("n.yaml", []byte(header+c.phases))
			if err != nil {
				t.Fatal(err)
			}
			spec := experiment.Defaults()
			spec.Stores = strings.Split(c.stores, ",")
			spec.Workloads = []experiment.Workload{{Definition: definition}}
			if c.warmUp != "" {
				spec.Workloads[0].Params = map[string][]string{"warmup": {c.warmUp}}
			}
			j := &Job{minWarmUps: map[string]driver.WarmUp{"jvm": {Time: 15 * time.Second, Ops: 50_000}}}
			j.Plan, err = experiment.NewPlan(spec)
			if err != nil {
				t.Fatal(err)
			}
			j.Plan.NotePlugin(protocol.Description{
				Name:         "jvm",
				MinWarmUp:    j.minWarmUps["jvm"],
				Capabilities: []driver.Capability{driver.CapabilityProvision},
				LoadFeatures: load.Features,
			})
			err = j.Plan.AddWarmUps()
			if err != nil {
				t.Fatal(err)
			}
			var warnings []string
			j.runner = Runner{Command: "benchctl run n.yaml", Warn: func(text string) { warnings = append(warnings, text) }}
			j.warnOfColdStore()
			if len(warnings) != min(len(c.want), 1) || !strings.Contains(strings.Join(warnings, ""), c.want) {
				t.Errorf("warnings: %q, want %q", warnings, c.want)
			}
		})
	}
}
