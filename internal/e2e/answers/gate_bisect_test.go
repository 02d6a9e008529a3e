package answers_test

import (
	"html"
	"os/exec"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/gittest"
)

// shellArguments returns the arguments that a shell passes to benchctl for a command line.
func shellArguments(t *testing.T, line string) []string {
	t.Helper()
	out, err := exec.Command("/bin/sh", "-c", `benchctl() { printf '%s\0' "$@"; }; `+line).Output()
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}

func TestFailedGatePrintsBisectCommand(t *testing.T) {
	t.Parallel()
	g := etcdGate(t, plainEtcd, plainEtcd+" --max-request-bytes 2600", 120)
	repo := gittest.New(t)
	good, bad := repo.Commit("good", nil), repo.Commit("bad", nil)

	views := map[string]string{"run": g.Benchctl(cmdenv.ExitThreshold, "run", "gate.yaml", "--env", "GOGC=150")}
	command := verdictIn(t, g.Benchctl(cmdenv.ExitDone, "report", "--json")).Bisect
	const want = "benchctl bisect WORKLOAD_FILE --store etcd --metric 'put error-rate' --nodes 1 --threads 1 --env GOGC=150 --good GOOD_REVISION "
	if !strings.HasPrefix(command, want) {
		t.Fatalf("got %q, want %q and more", command, want)
	}
	compare := []string{"compare", "--by", "label.setup", "--vs", "baseline", "--fail-on", etcdThreshold}
	views["report"] = g.Benchctl(cmdenv.ExitDone, "report")
	views["compare"] = g.Benchctl(cmdenv.ExitThreshold, compare...)
	views["compare as Markdown"] = g.Benchctl(cmdenv.ExitThreshold, append(compare, "--format", "markdown")...)
	g.Benchctl(cmdenv.ExitDone, "report", "-o", "review")
	views["the comment"] = g.Read("a-gate.md")
	views["index.html"] = html.UnescapeString(g.Read("review/index.html"))
	for name, text := range views {
		if strings.Count(text, command) != 1 {
			t.Errorf("%s does not show the command once:\n%.3000s", name, text)
		}
	}

	filled := strings.NewReplacer("WORKLOAD_FILE", "puts.yaml", "GOOD_REVISION", good, "BAD_REVISION", bad,
		"REPOSITORY", repo.Dir, "BUILD_COMMAND", "make", "BUILT_FILE", "etcd").Replace(command)
	s := clitest.StartIn(t, g.Dir, []string{"XDG_CACHE_HOME=" + t.TempDir()}, g.Path("a.db"), shellArguments(t, filled+" --dry-run")...)
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("%s: exit code %d:\n%s", filled, code, &s.Stderr)
	}
}
