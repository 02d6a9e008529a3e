package runner

import (
	"fmt"

	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/workloads"
)

// Versions holds the versions that the bare names of built-in workloads stand for. A name that is
// absent, or whose version is not built in, stands for the newest version.
type Versions map[string]int

func (v Versions) findBuiltIn(ref string) (*workload.Definition, error) {
	if version, listed := v[ref]; listed {
		definition, err := workloads.Find(fmt.Sprintf("%s@%d", ref, version))
		if err == nil {
			return definition, nil
		}
	}
	return workloads.Find(ref)
}
