package experiment

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/workload"
)

func TestPlanWarnsOfTooFewSamplesForATarget(t *testing.T) {
	const short = "the target p99<50ms needs 100 samples of each operation, but phase load will have about 50: raise its duration to 30s"
	for name, c := range map[string]struct {
		phase, target, want string
	}{
		"a low rate":            {"for: 10s, rate: 10", "p99<50ms", short},
		"the advised duration":  {"for: 30s, rate: 10", "p99<50ms", ""},
		"just enough":           {"for: 10s, rate: 20", "p99<50ms", ""},
		"a lower percentile":    {"for: 10s, rate: 10", "p90<50ms", ""},
		"no percentile":         {"for: 10s, rate: 10", "max<50ms", ""},
		"a closed loop":         {"for: 1s", "p99<50ms", ""},
		"one operation":         {"for: 10s, rate: 10", "get:p99<50ms", ""},
		"too few of even that":  {"for: 10s, rate: 5", "get:p99<50ms", strings.Replace(short, "p99<", "get:p99<", 1)},
		"a percentile far away": {"for: 10s, rate: 100", "p999<50ms", "the target p999<50ms needs 1000 samples of each operation, but phase load will have about 500: raise its duration to 30s"},
	} {
		t.Run(name, func(t *testing.T) {
			text := "name: w\nversion: 1\nsummary: s\nsource: s\nvalues: {size: 10}\nkeys: {space: shared, count: 10}\nphases:\n" +
				"  - {name: fill, warmup: true, fill: true, mix: {create: 1}}\n" +
				"  - {name: load, mix: {get: 1, set: 1}, " + c.phase + "}\n"
			definition, err := workload.Parse("w.yaml", []byte(text))
			if err != nil {
				t.Fatal(err)
			}
			spec := Defaults()
			spec.Stores = []string{"a", "b"}
			spec.Workloads = []Workload{{Definition: definition}}
			spec.Require = []string{c.target}
			plan, err := NewPlan(spec)
			if err != nil {
				t.Fatal(err)
			}
			warnings, err := plan.CheckWorkloads()
			if err != nil {
				t.Fatal(err)
			}
			got := strings.Join(warnings, "\n")
			if got != c.want {
				t.Errorf("warnings:\n%s\nwant:\n%s", got, c.want)
			}
		})
	}
}
