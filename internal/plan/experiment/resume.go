package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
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
func (e Earlier) Missing(plan *Plan) []PlannedRun {
	complete := map[int]bool{}
	for _, c := range e.Complete {
		complete[c.Position] = true
	}
	return plan.WholeRounds(plan.Runs, func(run PlannedRun) bool { return !complete[run.Position] })
}

// ErrChangedPlugin matches the error for a plugin binary that differs from the binary used
// by completed runs.
var ErrChangedPlugin = errors.New("changed plugin")

// CheckPlugin compares the checksum of a plugin's binary with those of the store's completed
// runs. A mismatch is an error, or a warning line if AllowChangedPlugin is set.
func (e Earlier) CheckPlugin(store, sha256 string) (line string, err error) {
	warnings, err := e.PluginWarnings(store, sha256)
	return strings.Join(warning.Lines(warnings), "\n"), err
}

// PluginWarnings is like [Earlier.CheckPlugin], but returns the warning in structured form.
func (e Earlier) PluginWarnings(store, sha256 string) ([]record.Warning, error) {
	var others []string
	for _, c := range e.Complete {
		if c.Store == store && c.SHA256 != sha256 && !slices.Contains(others, shortChecksum(c.SHA256)) {
			others = append(others, shortChecksum(c.SHA256))
		}
	}
	switch {
	case len(others) == 0:
		return nil, nil
	case e.AllowChangedPlugin:
		return []record.Warning{warning.PluginChanged.New(
			warning.String("plugin", store), warning.String("sha256", shortChecksum(sha256)), warning.String("earlier", strings.Join(others, ", ")))}, nil
	}
	refused := &Refused{Reason: fmt.Sprintf(
		"plugin %s (sha256 %s) differs from the binary used for the completed runs of experiment %d (%s)",
		store, shortChecksum(sha256), e.Experiment, strings.Join(others, ", "))}
	return nil, usererr.With(usererr.AllowChangedPlugin, usererr.Errorf(ErrChangedPlugin, "%w", refused))
}

func shortChecksum(sha256 string) string { return fmt.Sprintf("%.12s…", sha256) }

// MachineWarnings warns if complete runs were executed on another machine.
func (e Earlier) MachineWarnings(now record.Environment) []record.Warning {
	for _, c := range e.Complete {
		if machine, earlier := describeMachine(now), describeMachine(c.Environment); machine != earlier {
			return []record.Warning{warning.MachineChanged.New(warning.String("machine", machine), warning.String("earlier", earlier))}
		}
	}
	return nil
}

// describeMachine returns the machine properties that must not change within an experiment.
// Memory is rounded to GiB because a new kernel may reserve a different amount.
func describeMachine(e record.Environment) string {
	machine := fmt.Sprintf("%s, %s, %d GiB of memory", e.CPU, format.Count(e.Cores, "core"), (e.MemoryBytes+1<<29)>>30)
	if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
		machine += ", " + limits
	}
	return machine
}
