package usage_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestMessagesDoNotRepeatLongInput(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "in.csv")
	if err := os.WriteFile(file, []byte("store,op,throughput\ns,get,5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	benchctl := func(args ...string) (int, string) {
		var stdout, stderr bytes.Buffer
		args = append([]string{args[0], "--archive", filepath.Join(dir, "a.db")}, args[1:]...)
		return cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: os.Getenv}), stderr.String()
	}
	if code, stderr := benchctl("import", file); code != cmdenv.ExitDone {
		t.Fatal(stderr)
	}
	numbered := func(format string, n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, format, i)
		}
		return b.String()
	}
	long := strings.Repeat("9", 50_000)
	for name, c := range map[string]struct {
		args []string
		code int
	}{
		"a parameter":         {[]string{"run", "read-write", "--dry-run", "--store", "memory", "--param", "keys=" + strings.Repeat("9", 65_537)}, cmdenv.ExitUsage},
		"a flag":              {[]string{"runs", "--" + long}, cmdenv.ExitUsage},
		"a flag with lines":   {[]string{"runs", "--" + strings.Repeat("x\n", 9000)}, cmdenv.ExitUsage},
		"a wrong selection":   {[]string{"runs", numbered("store:s%d ", 4000) + "nonsense"}, cmdenv.ExitUsage},
		"a wrong value":       {[]string{"runs", "threads:x" + long}, cmdenv.ExitUsage},
		"too many keys":       {[]string{"runs", numbered("label.k%d:x ", 2500)}, cmdenv.ExitUsage},
		"the most keys":       {[]string{"runs", numbered("NOT label.k%d:x ", 1000)}, cmdenv.ExitDone},
		"many unknown values": {[]string{"report", "store:s" + numbered(",x%d", 2000)}, cmdenv.ExitDone},
		"a query":             {[]string{"sql", "select x" + long}, cmdenv.ExitFailed},
	} {
		if code, stderr := benchctl(c.args...); code != c.code || len(stderr) > 700 {
			t.Errorf("%s: exit code %d and %d bytes, want %d: %.900s", name, code, len(stderr), c.code, stderr)
		}
	}
}
