package runner

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// readWriteRun plans the workload read-write.
func readWriteRun(t *testing.T, params map[string][]string) experiment.PlannedRun {
	t.Helper()
	spec, _, err := Load("read-write@2")
	if err != nil {
		t.Fatal(err)
	}
	spec.Stores = []string{"s"}
	spec.Threads = []int{1}
	spec.Setups[0].Nodes = []int{1}
	spec.Workloads[0].Params = params
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return plan.Runs[0]
}

func TestHeap(t *testing.T) {
	for name, c := range map[string]struct {
		keys, size, reads string
		mebibytes         int64
		warns, rejects    bool
	}{
		"defaults":           {"1000", "1024", "50", 512, false, false},
		"large values":       {"200", "1000000", "50", 512, false, true},
		"many values":        {"100000", "10000", "100", 512, false, true},
		"many small keys":    {"2000000", "150", "50", 512, false, true},
		"nearly full":        {"900000", "150", "50", 512, false, true},
		"half full":          {"500000", "150", "50", 512, false, false},
		"larger heap":        {"200", "1000000", "50", 3072, false, false},
		"a few, overwritten": {"10", "1000000", "50", 512, true, false},
		"a few, only read":   {"10", "1000000", "100", 512, false, false},
	} {
		run := readWriteRun(t, map[string][]string{"keys": {c.keys}, "size": {c.size}, "reads": {c.reads}})
		warning, err := checkHeap(run, &driver.Heap{Bytes: c.mebibytes << 20, KeyOverhead: 400, Recent: 501, RecentCopies: 2})
		if (warning != "") != c.warns || (err != nil) != c.rejects {
			t.Errorf("%s: warning %q, error %v", name, warning, err)
		}
	}
}

func TestHeapAgainstTheMemoryLimit(t *testing.T) {
	for name, c := range map[string]struct {
		heap, flags, limit string
		warns              bool
	}{
		"no limit":            {"512m", "", "", false},
		"fits":                {"512m", "", "1GiB", false},
		"equal":               {"512m", "", "512MiB", true},
		"larger":              {"2G", "", "500MB", true},
		"follows the limit":   {"auto", "", "128MiB", false},
		"overridden by -Xmx":  {"128m", "-Xmx1g", "1GiB", true},
		"a server without it": {"", "", "64MiB", false},
	} {
		setup := driver.Setup{NodeMemory: c.limit, Options: map[string]string{"heap": c.heap, "jvm-flags": c.flags}}
		warning := checkHeapLimit("s", setup, nil)
		if (warning != "") != c.warns {
			t.Errorf("%s: warning %q", name, warning)
		}
	}
}
