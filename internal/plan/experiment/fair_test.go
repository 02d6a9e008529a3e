package experiment

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/workloads"
)

func TestWhichSettingsAreChosen(t *testing.T) {
	const (
		two = "stores: [a, b], workloads: [read-write@2], "
		one = "stores: [a], workloads: [read-write@2], "
	)
	for name, c := range map[string]struct {
		file           string
		options, reads bool
	}{
		"several stores":             {two, true, true},
		"turned off":                 {two + "fair: false", false, false},
		"a single store":             {one, false, false},
		"a single store, on request": {one + "fair: true", true, true},
		"the default mode, given":    {two + "setups: [{reads: linearizable}]", true, false},
		"a mode in another setup":    {two + "setups: [{name: x, reads: sequential}, {name: y}]", true, false},
		"the workload's own mode":    {"stores: [a, b], workloads: [{workload: read-write@2, reads: linearizable}]", true, false},
		"another workload's mode":    {"stores: [a, b], workloads: [read-write@2, {workload: lock@2, reads: linearizable}]", true, true},
		"a target":                   {two + "require: [p99<1s]", true, false},
		"a workload with targets":    {"stores: [a, b], workloads: [read-write@2, live-clients@1]", true, false},
		"a target, on request":       {two + "require: [p99<1s], fair: true", true, true},
		"a check of linearizability": {two + "verify: linearizable, fair: true", true, false},
	} {
		spec, err := ParseFile("x.yaml", []byte("{name: x, "+c.file+"}"), workloads.Find)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		options := spec.ChoosesSettings()
		reads := options && spec.ChoosesReads("read-write@2")
		if options != c.options || reads != c.reads {
			t.Errorf("%s: chooses options: %t, and the read mode: %t", name, options, reads)
		}
	}
}

func TestAProgramKeepsTheReadModeThatItSets(t *testing.T) {
	for _, mode := range driver.ReadConsistencies {
		spec := Defaults()
		spec.Setups[0].Reads = []driver.Consistency{mode}
		if spec.ChoosesReads("read-write@2") {
			t.Errorf("%s reads may be replaced", mode)
		}
	}
}
