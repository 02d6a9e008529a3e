package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
)

func TestNodesThatShareAHostAreOnLoopback(t *testing.T) {
	for name, c := range map[string]struct {
		setup  driver.Setup
		placed []string
		want   bool
	}{
		"this machine":         {want: true},
		"the emulated network": {setup: driver.Setup{NodeHosts: []string{"network"}}},
		"an existing cluster":  {setup: driver.Setup{External: true}},
		"one remote host":      {driver.Setup{NodeHosts: []string{"ssh:a"}}, []string{"ssh:a", "ssh:a", "ssh:a"}, true},
		"two remote hosts":     {driver.Setup{NodeHosts: []string{"ssh:a", "ssh:b"}}, []string{"ssh:a", "ssh:b", "ssh:a"}, true},
		"three pods":           {driver.Setup{NodeHosts: []string{"kube:3"}}, []string{"kube:3/1", "kube:3/2", "kube:3/3"}, false},
	} {
		r := ComparedRun{Run: &record.Run{Nodes: 3}, Setup: &c.setup}
		if c.placed != nil {
			r.Bed = &testbed.Bed{}
		}
		for _, host := range c.placed {
			r.Bed.Nodes = append(r.Bed.Nodes, testbed.Process{Host: record.Host{Host: host}})
		}
		if r.OnLoopback() != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

func TestOneCoreMakesJavaChooseTheSerialCollector(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *ComparedRun)
		want   bool
	}{
		"pinned to one core":      {func(*ComparedRun) {}, true},
		"pinned to two cores":     {func(r *ComparedRun) { r.Setup.NodeCores = 2 }, false},
		"not pinned":              {func(r *ComparedRun) { r.Setup.NodeCores = 0 }, false},
		"a machine with one core": {func(r *ComparedRun) { r.Setup.NodeCores, r.cores = 0, 1 }, true},
		"a quota of half a core":  {func(r *ComparedRun) { r.Setup.NodeCores, r.Setup.NodeCPU = 0, "0.5" }, true},
		"a quota of 1.5 cores":    {func(r *ComparedRun) { r.Setup.NodeCores, r.Setup.NodeCPU = 0, "1.5" }, false},
		"little memory":           {func(r *ComparedRun) { r.Setup.NodeCores, r.Setup.NodeMemory = 0, "1GiB" }, true},
		"enough memory":           {func(r *ComparedRun) { r.Setup.NodeCores, r.Setup.NodeMemory = 0, "2GiB" }, false},
		"other flags":             {func(r *ComparedRun) { r.Setup.Options["jvm-flags"] = "-XX:+UseGCOverheadLimit -XX:+DisableExplicitGC" }, true},
		"chosen by a flag":        {func(r *ComparedRun) { r.Setup.Options["jvm-flags"] = "-Xss1m -XX:+UseG1GC" }, false},
		"chosen by a variable":    {func(r *ComparedRun) { r.Setup.Env = map[string]string{"JAVA_TOOL_OPTIONS": "-XX:+UseZGC"} }, false},
		"a file of flags":         {func(r *ComparedRun) { r.Setup.Options["jvm-flags"] = "@flags" }, false},
		"Java 27":                 {func(r *ComparedRun) { r.Guarantees.Notes = []string{"Java 27.0.1"} }, false},
		"no JVM":                  {func(r *ComparedRun) { r.Setup.Options = nil }, false},
		"an existing cluster":     {func(r *ComparedRun) { r.Setup.External = true }, false},
	} {
		r := &ComparedRun{
			Setup:      &driver.Setup{NodeCores: 1, Options: map[string]string{"heap": "512m"}},
			Guarantees: &driver.Guarantees{Notes: []string{"Java 17.0.15"}},
			cores:      8,
		}
		c.change(r)
		if r.DefaultsToSerialGC() != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}
