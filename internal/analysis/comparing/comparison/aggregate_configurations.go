package comparison

import (
	"reflect"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

// configuration holds everything that determines a run's values of the keys that can separate
// series. A large archive has many runs but few configurations, so questions about these keys are
// answered from one run of each. Documents are compared by address, because the archive shares
// equal ones. Other sources merely get more configurations.
type configuration struct {
	store, storeVersion, pluginVersion, plugin string
	workload, definition, filesystem           string
	origin                                     record.OriginKind
	version, nodes, threads, generators        int
	machine                                    int64
	setup                                      *driver.Setup
	guarantees                                 *driver.Guarantees
	params, labels                             uintptr
}

// configurations maps each configuration to its first run.
type configurations map[configuration]*ComparedRun

func (known configurations) assign(r *ComparedRun) {
	c := configuration{
		store: r.Store, storeVersion: r.StoreVersion, pluginVersion: r.PluginVersion, plugin: r.PluginSHA256,
		workload: r.Workload, definition: r.WorkloadSHA256, filesystem: r.Filesystem,
		version: r.WorkloadVersion, nodes: r.Nodes, threads: r.Threads, generators: r.Generators, machine: r.Machine,
		setup: r.Setup, guarantees: r.Guarantees, params: reflect.ValueOf(r.Params).Pointer(), labels: reflect.ValueOf(r.Labels).Pointer(),
	}
	if r.Origin != nil {
		c.origin = "imported " + r.Origin.Kind
	}
	r.prototype = known[c]
	if r.prototype == nil {
		r.prototype, known[c] = r, r
	}
}

// Configured returns the run that stands for all runs with this run's configuration.
func (r *ComparedRun) Configured() *ComparedRun {
	if r.prototype == nil {
		return r
	}
	return r.prototype
}

// OnePerConfiguration returns the first of the runs with each configuration.
func OnePerConfiguration(runs []*ComparedRun) []*ComparedRun {
	var firsts []*ComparedRun
	seen := map[*ComparedRun]bool{}
	for _, r := range runs {
		if of := r.Configured(); !seen[of] {
			seen[of], firsts = true, append(firsts, r)
		}
	}
	return firsts
}
