package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestColdStoreWarning(t *testing.T) {
	const (
		header = "name: n\nversion: 1\nvalues: {size: 5}\nkeys: {space: shared, count: 9}\nphases:\n- {name: fill, warmup: true, mix: {create: 1}, fill: true}\n"
		writes = "- {name: writes, mix: {set: 1}, for: 1s}\n"
		reads  = "- {name: reads, mix: {get: 1}, for: 1s}\n"
		both   = "go,jvm"
	)
	for name, c := range map[string]struct{ phases, stores, warmUp, want string }{
		"no warm-up":       {writes, both, "", "benchctl suite run compare-stores n.yaml"},
		"an added one":     {writes + reads, both, "auto", ""},
		"no comparison":    {writes, "jvm", "", ""},
		"no JIT compiler":  {writes, "go,c", "", ""},
		"too short":        {writes, both, "1s", "--warmup auto:4s-1m30s"},
		"too slow":         {"- {name: writes, mix: {set: 1}, for: 1s, rate: 100}", both, "auto", "--warmup auto:4s-10m0s"},
		"own, too short":   {"- {name: w, warmup: true, mix: {set: 1}, for: 1s}\n" + writes, both, "", "for: auto:4s-1m30s"},
		"own, only writes": {"- {name: w, warmup: true, mix: {set: 1}, for: auto}\n" + writes + reads, both, "", "phase reads"},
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
			var warnings []string
			j.runner = Runner{Command: "benchctl run n.yaml", Warn: func(text string) { warnings = append(warnings, text) }}
			j.warnOfColdStore()
			if len(warnings) != min(len(c.want), 1) || !strings.Contains(strings.Join(warnings, ""), c.want) {
				t.Errorf("warnings: %q, want %q", warnings, c.want)
			}
		})
	}
}
