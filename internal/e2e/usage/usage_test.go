package usage_test

import (
	"bytes"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestUsageErrorsExitWith2 tries every kind of usage error on every command.
func TestUsageErrorsExitWith2(t *testing.T) {
	testenv.Slow(t)
	t.Chdir(t.TempDir())
	tried := 0
	mistaken := func(words ...string) {
		t.Helper()
		tried++
		var out, log bytes.Buffer
		code := cli.Run(t.Context(), cmdenv.Environment{Args: words, Stdout: &out, Stderr: &log, Getenv: func(string) string { return "" }})
		if code != cmdenv.ExitUsage || out.Len() > 0 || strings.Count(log.String(), "\n") != 1 || !strings.HasPrefix(log.String(), "benchctl: ") {
			t.Errorf("%q: exit code %d\n%s%s", words, code, out.String(), log.String())
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		path := strings.Fields(cmd.CommandPath())[1:]
		with := func(words ...string) []string { return append(slices.Clone(path), words...) }
		mistaken(with("--nothing")...)
		mistaken(with("-Z")...)
		mistaken(with("--verbose=perhaps")...)
		mistaken(with("--archive")...)
		if cmd.HasSubCommands() && cmd.Annotations[cmdenv.Selects] == "" {
			mistaken(with("nothing")...)
		} else if cmd.Args != nil && cmd.Args(cmd, []string{"1", "2", "3"}) != nil {
			mistaken(with("1", "2", "3")...)
		}
		if !cmd.HasSubCommands() && cmd.Args(cmd, nil) != nil {
			mistaken(path...)
		}
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			switch flag.Value.Type() {
			case "int", "intSlice", "uint64", "duration", "bool", "EXPERIMENT":
				mistaken(with("--" + flag.Name + "=x")...)
			}
			if flag.NoOptDefVal == "" {
				mistaken(with("--" + flag.Name)...)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
	for _, line := range []string{
		"rnu", "workload shwo x", "help nothing", "help run nothing", "completion csh",
		"run --key-prefix team", "plugin check memory --key-prefix /a/..", "run --nodes 0", "run --nodes -1", "run --threads 0", "run --repeat 0", "run --repeat -1", "run --timeout 0s", "run --timeout -1s", "run --ready-timeout 0s",
		"run --node-hosts n1", "run --node-hosts kube:", "run --node-hosts kube:0", "hosts clean kube:3",
		"run --reads any", "run --verify all", "run --label x", "run --label =x", "run --param x", "run --param x=", "run --param x=1", "run --param size=x",
		"run --param size=1 --param size=2", "run --duration 0s", "run --duration -1s", "run --option x", "run --option x=y", "run --option etcd.x=1", "run --option .x=1",
		"run --plot x.gif", "run --plot op:set.svg", "run --allow-changed-plugin", "run --resume 0", "run --resume -1", "run --resume 1 --nodes 1", "run --resume 1 lock",
		"run --endpoints a:1 --store etcd,zookeeper", "run --endpoints a:1,b:2 --nodes 3", "run lcok", "run lock@77", "run none.yaml", "run .",
		"show x", "show 0", "show -- -1", "plot pie -o a.svg", "plot latency -o a.gif", "plot latency -o a", "plot latency -o op:set.svg", "plot latency -o a.svg --theme dark",
		"plot latency -o a.svg --over nodes", "plot latency -op:delete", "runs -op:set", "report -o x:y", "sql --format xml q",
		"profile", "export", "export --format xml", "export --format hdrlog --of samples", "export --format csv --of rows", "export --format csv -o .", "export -o op:set.csv",
		"import", "import --published x", "import --format csv", "import none.csv", "import --published zookeeper-vs-etcd --format csv",
		"workload list --format xml", "workload show nothing", "workload check none.yaml", "workload schema x", "plugin check memory --format xml", "plugin check memory --reads any",
		"plugin check memory --nodes 0", "plugin check memory --timeout 0s", "plugin check memory --option x", "plugin check etcd memory --endpoints a:1",
	} {
		mistaken(strings.Fields(line)...)
	}
	if tried < 180 {
		t.Errorf("only %d mistakes were made", tried)
	}
	if entries, err := os.ReadDir("."); err != nil || len(entries) > 0 {
		t.Errorf("a mistake made %v, %v", entries, err)
	}
}

// TestArgumentCountErrors gives every command no arguments and too many.
func TestArgumentCountErrors(t *testing.T) {
	t.Chdir(t.TempDir())
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	refused := map[string]string{}
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		for _, args := range [][]string{nil, {"größe"}, {"a", "b c", "größe"}} {
			if cmd.HasSubCommands() || cmd.Args(cmd, args) == nil {
				continue
			}
			var out, log bytes.Buffer
			words := slices.Concat(strings.Fields(cmd.CommandPath())[1:], args)
			code := cli.Run(t.Context(), cmdenv.Environment{Args: words, Stdout: &out, Stderr: &log, Getenv: func(string) string { return "" }})
			text := strings.TrimSuffix(log.String(), "\n")
			own := regexp.MustCompile("^benchctl: " + cmd.CommandPath() + " (needs an(other)? argument:|takes no arguments:|has too many arguments: after .*, remove .*;) .+$")
			if code != cmdenv.ExitUsage || !own.MatchString(text) {
				t.Errorf("%q: exit code %d: %s", words, code, text)
			}
			refused[strings.Join(words, " ")] = text
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
	for line, want := range map[string][]string{
		"show":             {"needs an argument", "`benchctl show last`"},
		"show a b c größe": {`after "a"`, `remove "b c" "größe";`, "`benchctl show last`"},
		"version größe":    {"takes no arguments", `remove "größe"`},
	} {
		clitest.ExpectMentions(t, refused[line], want...)
	}
	if len(refused) < 20 {
		t.Errorf("only %d were refused", len(refused))
	}
}

func TestTyposGetASuggestion(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"rnu":                              "run",
		"workload shwo":                    "show",
		"help plto":                        "plot",
		"run --thread 5":                   "--threads",
		"archive info --archvie x":         "--archive",
		"run raed-write":                   "read-write",
		"run --store mem0ry":               "memory",
		"run --param sise=5":               "size",
		"run --option raftembed.snyc=true": "sync",
		"plot thoughput -o a.svg":          "throughput",
		"plugin describe zookeper":         "zookeeper",
	} {
		var out, log bytes.Buffer
		cli.Run(t.Context(), cmdenv.Environment{Args: strings.Fields(line), Stdout: &out, Stderr: &log, Getenv: os.Getenv})
		if !regexp.MustCompile(`\(did you mean ` + want + `\?\)`).MatchString(log.String()) {
			t.Errorf("%s: %s", line, log.String())
		}
	}
}
