package suites

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// bundled is the argument that stands for the plugin's own server.
const bundled = "bundled"

// SetBinaries gives each setup of the suite's experiment its server binary.
func (s Suite) SetBinaries(spec *experiment.Spec, binaries []string) error {
	switch {
	case len(binaries) > 0 && len(s.Binaries) == 0:
		return fmt.Errorf("suite %s takes no further arguments, but got %q", s.Name, binaries[0])
	case len(binaries) != len(s.Binaries):
		return fmt.Errorf("suite %s needs %d server binaries (%s), but got %d", s.Name, len(s.Binaries), strings.Join(s.Binaries, " "), len(binaries))
	case slices.Contains(binaries, ""):
		return errors.New("the path of a server binary is empty")
	}
	for i, binary := range binaries {
		setup := &spec.Setups[i]
		store := spec.Stores[0]
		if setup.Options == nil {
			setup.Options = map[string]map[string][]string{}
		}
		if setup.Options[store] == nil {
			setup.Options[store] = map[string][]string{}
		}
		if setup.Options[store]["binary"] != nil {
			return fmt.Errorf("suite %s takes its binaries as arguments: omit the option %s.binary", s.Name, store)
		}
		if binary != bundled {
			setup.Options[store]["binary"] = []string{binary}
		}
	}
	return nil
}
