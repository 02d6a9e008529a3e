package runcmd

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/secret"
)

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
	printed, err := exec.Command("/bin/sh", "-c", `benchctl() { printf '%s\0' "$@"; }; `+b.Command()).Output()
	testenv.Must(t, err)
	args := strings.Split(strings.TrimSuffix(string(printed), "\x00"), "\x00")
	cmd := Bisect(&cmdenv.App{SpecSources: map[*cobra.Command]cmdenv.SpecSource{}})
	err = cmd.ParseFlags(args[1:])
	if err != nil || args[0] != cmd.Name() || !slices.Equal(cmd.Flags().Args(), []string{b.Workload}) {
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
	if options, err := parseOptions(given); err != nil || !slices.Equal(options["etcd"]["flag.x"], []string{odd}) {
		t.Errorf("options: %q, %v", options, err)
	}
	t.Setenv("PGPASSWORD", "from-the-shell")
	given, _ = cmd.Flags().GetStringArray("env")
	if env, err := parseEnv(given); err != nil || !maps.Equal(env, map[string]string{"GOGC": odd, "PGPASSWORD": "from-the-shell"}) {
		t.Errorf("environment: %q, %v", env, err)
	}
}
