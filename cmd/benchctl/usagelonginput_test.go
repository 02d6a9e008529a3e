package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
		return run(t.Context(), environment{args: args, stdout: &stdout, stderr: &stderr, getenv: os.Getenv}), stderr.String()
	}
	if code, stderr := benchctl("import", file); code != exitDone {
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
		"a parameter":         {[]string{"run", "read-write", "--dry-run", "--store", "memory", "--param", "keys=" + strings.Repeat("9", 65_537)}, exitUsage},
		"a flag":              {[]string{"runs", "--" + long}, exitUsage},
		"a flag with lines":   {[]string{"runs", "--" + strings.Repeat("x\n", 9000)}, exitUsage},
		"a wrong selection":   {[]string{"runs", numbered("store:s%d ", 4000) + "nonsense"}, exitUsage},
		"a wrong value":       {[]string{"runs", "threads:x" + long}, exitUsage},
		"too many keys":       {[]string{"runs", numbered("label.k%d:x ", 2500)}, exitUsage},
		"the most keys":       {[]string{"runs", numbered("NOT label.k%d:x ", 1000)}, exitDone},
		"many unknown values": {[]string{"report", "store:s" + numbered(",x%d", 2000)}, exitDone},
		"a query":             {[]string{"sql", "select x" + long}, exitFailed},
	} {
		if code, stderr := benchctl(c.args...); code != c.code || len(stderr) > 700 {
			t.Errorf("%s: exit code %d and %d bytes, want %d: %.900s", name, code, len(stderr), c.code, stderr)
		}
	}
}
