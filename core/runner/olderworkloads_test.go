package runner

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestOlderVersionKeepsThresholds(t *testing.T) {
	file := filepath.Join(t.TempDir(), "gate.yaml")
	err := os.WriteFile(file, []byte(`name: gate
stores: [memory]
repeat: 6
setups: [{name: before, nodes: 1}, {name: after, nodes: 1}]
workloads: [{workload: ycsb-a, fail_on: throughput<-5%}]
`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	spec, _, err := Load(file)
	if err != nil {
		t.Fatal(err)
	}
	older := withDefinition(spec, 0, olderVersions(spec.Workloads[0])[0])
	for ref, gate := range map[string]map[string][]string{"ycsb-a@1": older.Gate.FailOn, "ycsb-a@2": spec.Gate.FailOn} {
		if len(gate) != 1 || !slices.Equal(gate[ref], []string{"throughput<-5%"}) {
			t.Errorf("the thresholds are %v; want only that of %s", gate, ref)
		}
	}
}
