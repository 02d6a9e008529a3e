package runs_test

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

func TestAnInterruptIsNamedInPlainWords(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	var out strings.Builder
	args := []string{"import", "--published", "zookeeper-vs-etcd", "--archive", filepath.Join(t.TempDir(), "new.db")}
	code := cli.Run(ctx, cmdenv.Environment{Args: args, Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }})
	if code == cmdenv.ExitDone || !strings.HasSuffix(out.String(), ": interrupted\n") {
		t.Errorf("exit code %d: %s", code, &out)
	}
}
