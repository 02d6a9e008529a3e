package experiment

import (
	"fmt"
	"testing"

	"github.com/benchctl/benchctl/workloads"
)

func TestAWorkloadsNodesReplaceOnlyTheDefault(t *testing.T) {
	for file, want := range map[string]string{
		"workloads: [leader-pause]":                                          "[leader-pause@3:3]",
		"workloads: [leader-pause@2]":                                        "[leader-pause@2:1 leader-pause@2:3]",
		"workloads: [leader-pause]\nsetups: [{nodes: [1, 3]}]":               "[leader-pause@3:1 leader-pause@3:3]",
		"workloads: [leader-pause]\nsetups: [{nodes: 5}]":                    "[leader-pause@3:5]",
		"workloads: [{workload: leader-pause, nodes: 5}]":                    "[leader-pause@3:5]",
		"workloads: [leader-pause, lock@2]":                                  "[leader-pause@3:3 lock@2:1 lock@2:3]",
		"workloads: [{workload: leader-pause, nodes: 5}, lock@2]":            "[leader-pause@3:5 lock@2:1 lock@2:3]",
		"workloads: [leader-pause, lock@2]\nsetups: [{name: big, nodes: 5}]": "[leader-pause@3:5 lock@2:5]",
	} {
		spec, err := ParseFile("e.yaml", []byte("name: e\nstores: [etcd]\n"+file), workloads.Find)
		if err != nil {
			t.Fatal(err)
		}
		runs, err := spec.WithWorkloadNodes().combinations()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, run := range runs {
			got = append(got, fmt.Sprint(run.Workload, ":", run.Nodes))
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", file, got, want)
		}
	}
}
