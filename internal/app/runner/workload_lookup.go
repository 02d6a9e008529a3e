package runner

import (
	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Load reads an experiment file, and then sets `fromFile`. For a workload's name or file, it
// returns the default specification, to which the caller adds the stores.
func Load(ref string) (spec experiment.Spec, fromFile bool, err error) {
	return catalog.Catalog{}.Load(ref)
}
