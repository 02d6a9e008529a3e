package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Earlier is the archived state of an experiment being resumed. The zero value means a new
// experiment.
type Earlier struct {
	Experiment int64
	Complete   []Completed
	// AllowChangedPlugin accepts a plugin binary that differs from the binary used by the
	// store's completed runs. Each affected run gets a warning.
	AllowChangedPlugin bool
}

// Completed is a run that has already completed and is not executed again.
type Completed struct {
	Position    int // in the plan
	Store       string
	SHA256      string // of the plugin's binary
	Environment record.Environment
}

// Missing returns a plan's incomplete runs, in order. For a paired plan it returns all
// runs of each round that has an incomplete run.
func (e Earlier) Missing(plan *Plan) []Run {
	complete := map[int]bool{}
	for _, c := range e.Complete {
		complete[c.Position] = true
	}
	return plan.wholeRounds(plan.Runs, func(run Run) bool { return !complete[run.Position] })
}

// ErrChangedPlugin matches the error for a plugin binary that differs from the binary used
// by completed runs.
var ErrChangedPlugin = errors.New("changed plugin")

// CheckPlugin compares a plugin's binary with the binaries used by the store's completed
// runs. A mismatch is an error, or a warning line if AllowChangedPlugin is set.
func (e Earlier) CheckPlugin(store string, identity Identity) (line string, err error) {
	warnings, err := e.checkPlugin(store, identity)
	return strings.Join(warning.Lines(warnings), "\n"), err
}

func (e Earlier) checkPlugin(store string, identity Identity) ([]record.Warning, error) {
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
	refused := &Refused{fmt.Sprintf(
		"plugin %s (sha256 %s) differs from the binary used for the completed runs of experiment %d (%s)",
		store, short(identity.SHA256), e.Experiment, strings.Join(others, ", "))}
	return nil, hint.With(hint.AllowChangedPlugin, errkind.Errorf(ErrChangedPlugin, "%w", refused))
}

func short(sha256 string) string { return fmt.Sprintf("%.12s…", sha256) }

// machineWarnings warns if complete runs were executed on another machine.
func (e Earlier) machineWarnings(now record.Environment) []record.Warning {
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
	machine := fmt.Sprintf("%s, %s, %d GiB of memory", e.CPU, count(e.Cores, "core"), (e.MemoryBytes+1<<29)>>30)
	if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
		machine += ", " + limits
	}
	return machine
}
