package experiment

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/workloads"
)

func TestAWorkloadSetsTheSessionTimeoutOfDeployedStores(t *testing.T) {
	type settings = map[string]string
	const name = driver.OptionSessionTimeout
	declared := []driver.Option{{Name: name, Type: driver.Duration, Default: "5s"}}
	for title, c := range map[string]struct {
		workload        string
		params, options settings
		endpoints       []string
		want            string
	}{
		"by default":          {workload: "cache-directory@3", want: "18s"},
		"by the parameter":    {workload: "cache-directory@3", params: settings{name: "30s"}, want: "30s"},
		"an option overrides": {workload: "cache-directory@3", options: settings{name: "7s"}, want: "7s"},
		"an existing cluster": {workload: "cache-directory@3", endpoints: []string{"a:1"}, want: "5s"},
		"an earlier version":  {workload: "cache-directory@2", want: "5s"},
	} {
		d, err := workloads.Find(c.workload)
		if err != nil {
			t.Fatal(err)
		}
		run := PlannedRun{Endpoints: c.endpoints}
		run.Load, _, err = d.Bind(c.params)
		if err != nil {
			t.Fatal(err)
		}
		got, err := driver.FillOptions("a", run.optionsFor(declared), c.options)
		if err != nil || got[name] != c.want {
			t.Errorf("%s: got %v, want %s: %v", title, got, c.want, err)
		}
		_, _, err = d.Bind(settings{name: "0s"})
		if err == nil {
			t.Errorf("%s: a timeout of 0 was accepted", title)
		}
	}
}
