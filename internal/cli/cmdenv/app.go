package cmdenv

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// App holds the state that all commands share.
type App struct {
	Environment
	Stdout, Stderr *Output // human-readable output
	JSON, Data     *Output // machine-readable standard output
	ArchivePath    string
	Verbose        bool
	AllNotes       bool
	Now            func() time.Time
	Kube           kube.Options // for Kubernetes hosts
	SpecSources    map[*cobra.Command]SpecSource
	OwnFiles       *OwnFiles // shared by the copies of the app
}

// Printed returns the first error from writing to standard output.
func (a *App) Printed() error {
	for _, o := range []*Output{a.Stdout, a.JSON, a.Data} {
		if err := o.failure(); err != nil {
			return fmt.Errorf("output is incomplete: %w", err)
		}
	}
	return nil
}

// A SpecSource returns the experiment that a command's arguments and flags describe.
type SpecSource func(args []string) (experiment.Spec, error)

// Command returns benchctl's command line, quoted for a shell.
func (a *App) Command() string {
	words := []string{"benchctl"}
	for _, arg := range secret.Input.Args(a.Args) {
		words = append(words, escape.Shell(arg))
	}
	return strings.Join(words, " ")
}

// PrintWarning prints a warning on standard error.
func (a *App) PrintWarning(text string) { tables.WriteNotes(a.Stderr, "!", []string{text}) }
