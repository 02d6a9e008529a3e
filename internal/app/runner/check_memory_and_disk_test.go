package runner

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestCapacity(t *testing.T) {
	const gib = 1 << 30
	small := capacity{memory: 8 * gib, process: 4 * gib, disk: 100 * gib, dataDir: "/data"}
	embedded := driver.Guarantees{Durability: driver.DurableMemory}
	durable := driver.Guarantees{Durability: driver.DurableFsync, Connections: 1}
	stored := func(keys string) func(*experiment.Spec) { // each value is 16 MiB
		return func(s *experiment.Spec) {
			s.Workloads[0].Params = map[string][]string{"keys": {keys}, "size": {"16777216"}}
		}
	}
	huge := stored("100000000")
	for name, c := range map[string]struct {
		change     func(*experiment.Spec)
		deployed   bool
		guarantees driver.Guarantees
		want       string
	}{
		"ordinary": {func(s *experiment.Spec) { s.Threads = []int{10_000} }, true, durable, ""},
		"a million threads": {func(s *experiment.Spec) { s.Threads = []int{1e6} }, false, embedded,
			"error: the load generator needs at least 10.5 GiB of memory for 1,000,000 threads, and the limit on this machine is 4.00 GiB"},
		"remote threads": {func(s *experiment.Spec) { s.Threads, s.Hosts = []int{1e6}, []string{"ssh:load"} }, true, durable, ""},
		"petabytes in memory": {huge, false, embedded,
			"error: workload read-write@2 stores at least 1,526 TiB of values in s, and this machine has 8.00 GiB of memory and 100 GiB of free disk space"},
		"beyond memory only":    {stored("1024"), false, embedded, "warning: workload read-write@2 stores at least 16.0 GiB of values in s, which may run out of memory"},
		"beyond memory on disk": {stored("1024"), true, durable, ""},
		"beyond the disk":       {stored("6464"), true, durable, "error: workload read-write@2 stores at least 101 GiB of values in s, and only 100 GiB is free in /data"},
		"remote nodes":          {func(s *experiment.Spec) { huge(s); s.Setups[0].NodeHosts = []string{"ssh:n1"} }, true, durable, ""},
		"external cluster":      {func(s *experiment.Spec) { huge(s); s.Setups[0].Endpoints = map[string][]string{"s": {"db:1"}} }, true, durable, ""},
		"service of the plugin": {huge, false, durable, ""},
	} {
		t.Run(name, func(t *testing.T) {
			spec, _, err := Load("read-write@2")
			if err != nil {
				t.Fatal(err)
			}
			spec.Stores, spec.Setups[0].Nodes = []string{"s"}, []int{1}
			c.change(&spec)
			plan, err := experiment.NewPlan(spec)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if err = small.checkGenerator(plan.Hosts, plan.Runs[0]); err == nil {
				got, err = small.checkData(plan.Runs[0], c.deployed, c.guarantees)
			}
			if err != nil {
				got = "error: " + err.Error()
			} else if got != "" {
				got = "warning: " + got
			}
			if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
