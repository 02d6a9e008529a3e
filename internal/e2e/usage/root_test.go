package usage_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
)

func TestCommandsTakeEveryDimension(t *testing.T) {
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	for _, path := range []string{"run", "suite run", "bisect"} {
		cmd, _, _ := root.Find(strings.Fields(path))
		for _, name := range append(dimension.Keys(), "hardware") {
			if cmd.Flag(name) == nil {
				t.Errorf("%s lacks --%s", path, name)
			}
		}
	}
}
