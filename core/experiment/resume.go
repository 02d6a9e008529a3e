package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/hint"
	"github.com/benchctl/benchctl/internal/warning"
)

// Earlier is what there is already of an experiment that is resumed. The zero
// value is that of a new one: nothing.
type Earlier struct {
	Experiment int64
	Complete   []Completed
	// AllowChangedPlugin lets a plugin's binary be another than the complete
	// runs of its store used: each run has a warning then.
	AllowChangedPlugin bool
}

// Completed is a run that is not executed again.
type Completed struct {
	Position    int // in the plan
	Store       string
	SHA256      string // of the plugin's binary
	Environment record.Environment
}

// Missing returns the runs of a plan that are not complete, in their order. Of a paired
// plan it returns every round with such a run in full.
func (e Earlier) Missing(plan *Plan) []Run {
	complete := map[int]bool{}
	for _, c := range e.Complete {
		complete[c.Position] = true
	}
	return plan.wholeRounds(plan.Runs, func(run Run) bool { return !complete[run.Position] })
}

// ErrChangedPlugin is the kind of error of a plugin that is not the binary that
// complete runs used.
var ErrChangedPlugin = errors.New("changed plugin")

// CheckPlugin compares a plugin's binary with those that the complete runs of
// its store used. If it is another one it is refused, or warned of where that
// is allowed.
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
		"plugin %s (sha256 %s) differs from the binary that the complete runs of experiment %d used (%s)",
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

// describe says what of a machine must not change within an experiment. Memory
// is given in GiB because a new kernel may keep some of it for itself.
func describe(e record.Environment) string {
	machine := fmt.Sprintf("%s, %s, %d GiB of memory", e.CPU, count(e.Cores, "core"), (e.MemoryBytes+1<<29)>>30)
	if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
		machine += ", " + limits
	}
	return machine
}
