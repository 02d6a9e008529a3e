package executor

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrChangedPlugin matches the error for a plugin binary that differs from the binary used
// by completed runs.
var ErrChangedPlugin = errors.New("changed plugin")

// CheckPlugin compares a plugin's binary with the binaries used by the store's completed
// runs. A mismatch is an error, or a warning line if AllowChangedPlugin is set.
func CheckPlugin(e experiment.Earlier, store string, identity Identity) (line string, err error) {
	warnings, err := checkPlugin(e, store, identity)
	return strings.Join(warning.Lines(warnings), "\n"), err
}

func checkPlugin(e experiment.Earlier, store string, identity Identity) ([]record.Warning, error) {
	var others []string
	for _, c := range e.Complete {
		if c.Store == store && c.SHA256 != identity.SHA256 && !slices.Contains(others, short(c.SHA256)) {
			others = append(others, short(c.SHA256))
		}
	}
	switch {
	case len(others) == 0:
		return nil, nil
	case e.AllowChangedPlugin:
		return []record.Warning{warning.PluginChanged.New(
			warning.String("plugin", store), warning.String("sha256", short(identity.SHA256)), warning.String("earlier", strings.Join(others, ", ")))}, nil
	}
	refused := &experiment.Refused{Reason: fmt.Sprintf(
		"plugin %s (sha256 %s) differs from the binary used for the completed runs of experiment %d (%s)",
		store, short(identity.SHA256), e.Experiment, strings.Join(others, ", "))}
	return nil, usererr.With(usererr.AllowChangedPlugin, usererr.Errorf(ErrChangedPlugin, "%w", refused))
}

func short(sha256 string) string { return fmt.Sprintf("%.12s…", sha256) }

// machineWarnings warns if complete runs were executed on another machine.
func machineWarnings(e experiment.Earlier, now record.Environment) []record.Warning {
	for _, c := range e.Complete {
		if describe(c.Environment) != describe(now) {
			return []record.Warning{warning.MachineChanged.New(warning.String("machine", describe(now)), warning.String("earlier", describe(c.Environment)))}
		}
	}
	return nil
}

// describe returns the machine properties that must not change within an experiment.
// Memory is rounded to GiB because a new kernel may reserve a different amount.
func describe(e record.Environment) string {
	machine := fmt.Sprintf("%s, %s, %d GiB of memory", e.CPU, format.Count(e.Cores, "core"), (e.MemoryBytes+1<<29)>>30)
	if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
		machine += ", " + limits
	}
	return machine
}
