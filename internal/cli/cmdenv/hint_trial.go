package cmdenv

import (
	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// A trial is a command line that was parsed but not executed. It shows whether advice would work.
type Trial struct {
	App  *App
	Cmd  *cobra.Command
	Spec *experiment.Spec // nil unless the command starts a new experiment
	Plan *experiment.Plan // nil unless that experiment is valid
}
