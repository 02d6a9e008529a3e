package runner

import (
	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Versions holds the versions that the bare names of built-in workloads stand for. A name that is
// absent, or whose version is not built in, stands for the newest version.
type Versions map[string]int

// Load reads an experiment file, and then sets `fromFile`. For a workload's name or file, it
// returns the default specification, to which the caller adds the stores.
func Load(ref string) (spec experiment.Spec, fromFile bool, err error) { return Versions{}.Load(ref) }

// Load is like the function [Load], with these versions.
func (v Versions) Load(ref string) (spec experiment.Spec, fromFile bool, err error) {
	return catalog.Catalog{Versions: v}.Load(ref)
}
