package archives_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAnotherUserReadsAnArchiveInASharedDirectory(t *testing.T) {
	testenv.NeedRoot(t)
	const owner, reader = 61001, 61002
	dir := clitest.DirOf(t, owner)
	testenv.Must(t, os.Chmod(dir, 0o777|os.ModeSticky))
	program, err := os.ReadFile(filepath.Join(clitest.Installed(t), "benchctl"))
	testenv.Must(t, err)
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "benchctl"), program, 0o755))
	file := filepath.Join(dir, "shared.db")
	expectExit := func(want, user int, line string) string {
		t.Helper()
		cmd := clitest.As(user, exec.CommandContext(t.Context(), filepath.Join(dir, "benchctl"), append(strings.Fields(line), "--archive", file)...))
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != want {
			t.Fatalf("user %d: benchctl %s: %v, want exit code %d\n%s", user, line, err, want, out)
		}
		return string(out)
	}
	testenv.Must(t, os.WriteFile(file, clitest.ReleaseFile(t, "2ea75c2", "archive.db"), 0o644))
	testenv.Must(t, os.Chown(file, owner, owner))
	for _, line := range []string{"runs", "report", "archive verify", "archive backup copy.db"} {
		expectExit(cmdenv.ExitDone, reader, line)
		if left, _ := filepath.Glob(file + "-*"); len(left) > 0 {
			t.Fatalf("%s left %q", line, left)
		}
	}
	expectExit(cmdenv.ExitDone, owner, "archive upgrade")

	writer, err := archive.Open(t.Context(), file)
	testenv.Must(t, err)
	expectExit(cmdenv.ExitDone, reader, "runs")
	expectExit(cmdenv.ExitDone, owner, "import --published zookeeper-vs-etcd")
	testenv.Must(t, writer.Close())

	// Other SQLite clients still leave their files behind.
	testenv.Must(t, os.WriteFile(file+"-shm", nil, 0o644))
	testenv.Must(t, os.Chown(file+"-shm", reader, reader))
	if out := expectExit(cmdenv.ExitArchive, owner, "archive upgrade"); !strings.Contains(out, "shared.db-shm") {
		t.Errorf("the error does not name the file: %s", out)
	}
}
