package archive

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestVariantsCoverTheKeysOfSelections(t *testing.T) {
	var planned, observed []string
	for _, key := range selection.Keys {
		switch {
		case key.Role == selection.Always, key.Role == selection.Single:
		case key.Name == "mount": // within an experiment, it follows from log-dir and node-hosts
		case key.Planned:
			planned = append(planned, key.Name)
		default:
			observed = append(observed, key.Name)
		}
	}
	if !slices.Equal(planned, plannedKeys()) || !slices.Equal(observed, observedKeys) {
		t.Errorf("selections have the planned keys %q and the observed ones %q", planned, observed)
	}
	if storeoption.KeyPrefix != selection.OptionPrefix {
		t.Errorf("options have the prefix %q", selection.OptionPrefix)
	}
}
