package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
)

func TestRemediesNameFlagsOfRun(t *testing.T) {
	root, _ := newRoot(cmdenv.Environment{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
	run, _, err := root.Find([]string{"run"})
	if err != nil {
		t.Fatal(err)
	}
	for kind, flags := range reportcmd.RemedyFlags {
		for _, flag := range flags {
			if name := strings.Fields(flag)[0]; run.Flags().Lookup(strings.TrimPrefix(name, "--")) == nil {
				t.Errorf("%s: run has no flag %s", kind.Code, name)
			}
		}
	}
}
