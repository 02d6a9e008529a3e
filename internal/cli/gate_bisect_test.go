package cli

import (
	"html"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/gittest"
	"github.com/benchctl/benchctl/internal/text/secret"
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

func TestSuggestedBisectCommandParses(t *testing.T) {
	const odd = "it's `a`, $(b) \"c\" *"
	b := nextcommand.Bisection{
		Workload: "read-write@1", Store: "etcd", Metric: "set p99", Nodes: 3, Threads: 7, Paired: true,
		Good: nextcommand.Server{Version: "etcd 3.5.15"}, Bad: nextcommand.Server{Commit: "-" + odd},
		Params:  map[string]string{"duration": "7s", "faults": "kill:leader@1s pause:any@2s+1s"},
		Options: map[string]string{"flag.x": odd}, Env: map[string]string{"GOGC": odd, "PGPASSWORD": secret.Mask},
		Dimensions: map[string]string{"reads": "stale", "distance": "2ms", "node-hosts": "network"},
		Verify:     "none", DataDir: "/my data", Hosts: []string{"local", "network"},
		Timeout: time.Second, ReadyTimeout: time.Minute,
	}
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	cmd, args, err := root.Find(shellArguments(t, b.Command()))
	if err == nil {
		err = cmd.ParseFlags(args)
	}
	if err != nil || cmd.Name() != "bisect" || !slices.Equal(cmd.Flags().Args(), []string{b.Workload}) {
		t.Fatalf("%s: %v", b.Command(), err)
	}
	for flag, want := range map[string]string{
		"store": "[etcd]", "metric": b.Metric, "nodes": "[3]", "threads": "[7]", "paired": "true", "good": "v3.5.15", "bad": b.Bad.Commit,
		"param": "[duration=7s]", "fault": "[" + b.Params["faults"] + "]", "reads": "stale", "verify": "none", "distance": "[2ms]", "data-dir": b.DataDir,
		"hosts": "[local,network]", "node-hosts": "[network]", "timeout": "1s", "ready-timeout": "1m0s",
	} {
		if got := cmd.Flag(flag).Value.String(); got != want {
			t.Errorf("--%s is %q, want %q", flag, got, want)
		}
	}
	given, _ := cmd.Flags().GetStringArray("option")
	if options, err := cmdenv.ParseOptions(given); err != nil || !slices.Equal(options["etcd"]["flag.x"], []string{odd}) {
		t.Errorf("options: %q, %v", options, err)
	}
	t.Setenv("PGPASSWORD", "from-the-shell")
	given, _ = cmd.Flags().GetStringArray("env")
	if env, err := cmdenv.ParseEnv(given); err != nil || !maps.Equal(env, map[string]string{"GOGC": odd, "PGPASSWORD": "from-the-shell"}) {
		t.Errorf("environment: %q, %v", env, err)
	}
}

func TestFailedGatePrintsBisectCommand(t *testing.T) {
	t.Parallel()
	g := etcdGate(t, plainEtcd, plainEtcd+" --max-request-bytes 2600", 120)
	repo := gittest.New(t)
	good, bad := repo.Commit("good", nil), repo.Commit("bad", nil)

	views := map[string]string{"run": g.benchctl(cmdenv.ExitThreshold, "run", "gate.yaml", "--env", "GOGC=150")}
	command := verdictIn(t, g.benchctl(cmdenv.ExitDone, "report", "--json")).Bisect
	const want = "benchctl bisect WORKLOAD_FILE --store etcd --metric 'put error-rate' --nodes 1 --threads 1 --env GOGC=150 --good GOOD_REVISION "
	if !strings.HasPrefix(command, want) {
		t.Fatalf("got %q, want %q and more", command, want)
	}
	compare := []string{"compare", "--by", "label.setup", "--vs", "baseline", "--fail-on", etcdThreshold}
	views["report"] = g.benchctl(cmdenv.ExitDone, "report")
	views["compare"] = g.benchctl(cmdenv.ExitThreshold, compare...)
	views["compare as Markdown"] = g.benchctl(cmdenv.ExitThreshold, append(compare, "--format", "markdown")...)
	g.benchctl(cmdenv.ExitDone, "report", "-o", "review")
	views["the comment"], views["report.md"], views["index.html"] = g.read("a-gate.md"), g.read("review/report.md"), html.UnescapeString(g.read("review/index.html"))
	for name, text := range views {
		if strings.Count(text, command) != 1 {
			t.Errorf("%s does not show the command once:\n%.3000s", name, text)
		}
	}

	filled := strings.NewReplacer("WORKLOAD_FILE", "puts.yaml", "GOOD_REVISION", good, "BAD_REVISION", bad,
		"REPOSITORY", repo.Dir, "BUILD_COMMAND", "make", "BUILT_FILE", "etcd").Replace(command)
	s := startIn(t, g.dir, []string{"XDG_CACHE_HOME=" + t.TempDir()}, g.path("a.db"), shellArguments(t, filled+" --dry-run")...)
	if code := s.wait(); code != cmdenv.ExitDone {
		t.Errorf("%s: exit code %d:\n%s", filled, code, &s.stderr)
	}
}
