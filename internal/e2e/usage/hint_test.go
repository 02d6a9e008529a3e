package usage_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/workloads"
)

// unplanned applies a change to a valid spec and returns the planning error.
func unplanned(change func(*experiment.Spec)) error {
	definition, err := workloads.Find("create-set-delete")
	if err != nil {
		return err
	}
	s := experiment.Defaults()
	s.Stores, s.Workloads = []string{"a"}, []experiment.Workload{{Definition: definition}}
	change(&s)
	_, err = experiment.NewPlan(s)
	return err
}

func TestHintsNameFlags(t *testing.T) {
	_, missing := machine.Read(t.Context(), "/nowhere")
	_, unmade := node.Deploy(t.Context(), node.Deployment{Dir: "/nowhere"})
	_, changed := experiment.Earlier{Experiment: 3, Complete: []experiment.Completed{{Store: "a", SHA256: "f00"}}}.CheckPlugin("a", "")
	fromPlugin := &client.Refused{Plugin: "a", Reason: "nodes 3 is too many: use --nodes 1"}
	cases := map[string]struct {
		err  error
		want string // the end of the message, with * for any text
	}{
		"no data directory": {missing, "/nowhere: no such file*--data-dir"},
		"no node directory": {unmade, "no such file*--data-dir"},
		"no store":          {unplanned(func(s *experiment.Spec) { s.Stores = nil }), "no store*--store"},
		"no repeat":         {unplanned(func(s *experiment.Spec) { s.Repeat = -1 }), "repeats -1:*at least 1;*--repeat"},
		"few blocks":        {unplanned(func(s *experiment.Spec) { s.UntilDecided = 0.05 }), "want 6 *to 200;*--repeat"},
		"no thread":         {unplanned(func(s *experiment.Spec) { s.Threads = []int{0} }), "threads 0:*at least 1;*--threads"},
		"no node":           {unplanned(func(s *experiment.Spec) { s.Setups[0].Nodes = []int{0} }), "nodes 0:*at least 1;*--nodes"},
		"another's option":  {unplanned(func(s *experiment.Spec) { s.Setups[0].Options = map[string]map[string][]string{"b": nil} }), "only a;*--option*--store"},
		"a changed plugin":  {changed, "--allow-changed-plugin *"},
		"a value":           {usererr.WithValue(usererr.RaiseWorkloadVersion, "4", errors.New("changed")), "changed;*--archive*version to 4"},
		"several lines":     {usererr.With(usererr.LongerReadyTimeout, errors.New("its log ends:\nwaiting")), "its log ends:\nwaiting\nhint: allow more time with --ready-timeout"},
		// Plugins of every release send their advice in the error message, so the message
		// must arrive unchanged.
		"a plugin's advice":          {fromPlugin, "plugin a rejected the request: nodes 3 is too many: use --nodes 1"},
		"a plugin's advice and ours": {usererr.With(usererr.LongerReadyTimeout, fromPlugin), "nodes 3 is too many: use --nodes 1; allow more time with --ready-timeout"},
	}
	for name, c := range cases {
		if c.err == nil {
			t.Errorf("%s: no error", name)
			continue
		}
		want := regexp.MustCompile(" " + strings.ReplaceAll(regexp.QuoteMeta(c.want), `\*`, ".*") + "$")
		if got := cmdenv.Hinted(fmt.Errorf("1 of 1 runs failed: %w", c.err)); !want.MatchString(got) {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
	if !errors.As(changed, new(*experiment.Refused)) {
		t.Error("a changed plugin is no usage error any more")
	}
}

func TestEveryRemedyNamesExistingFlags(t *testing.T) {
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	var hasFlag func(cmd *cobra.Command, name string) bool
	hasFlag = func(cmd *cobra.Command, name string) bool {
		return cmd.Flag(name) != nil || slices.ContainsFunc(cmd.Commands(), func(sub *cobra.Command) bool { return hasFlag(sub, name) })
	}
	flag := regexp.MustCompile(`--([a-z-]+)`)
	for remedy, text := range cmdenv.Remedies {
		if text == "" {
			t.Errorf("remedy %d has no text", remedy)
		}
		for _, match := range flag.FindAllStringSubmatch(text, -1) {
			if !hasFlag(root, match[1]) {
				t.Errorf("%q names a flag that no command has", text)
			}
		}
	}
}

// flagsLeft lists the files and packages that may mention flags.
var flagsLeft = []string{
	"internal/cli",
	"core/plugin/main.go",                 // the plugin's own command line
	"internal/deploy/launch/lock_file.go", // a lock file names the command that created it
	"internal/plan/nextcommand",
	"internal/model/dimension",
	"internal/text/secret",   // masks command lines
	"internal/model/warning", // the texts of `benchctl explain`

	// These use other programs' flags.
	"internal/deploy/host/kube",
	"internal/deploy/emulate/disk/server.go",
	"internal/app/exchange/import_wrong_files.go",
	"internal/deploy/emulate/network/privileges_linux.go",
	"internal/app/revision",
	"internal/deploy/emulate/cgroup",
	"internal/deploy/process",
	"internal/loadgen/adapter/shipped.go",
	"internal/testing",
}

func TestOnlyTheCommandLineNamesFlags(t *testing.T) {
	flag := regexp.MustCompile(`(^|[^\w-])--[a-z]`)
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		within, err := filepath.Rel(testenv.Path("."), path)
		if err != nil || slices.ContainsFunc(flagsLeft, func(left string) bool { return within == left || strings.HasPrefix(within, left+"/") }) {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, nil, 0)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING && flag.MatchString(literal.Value) {
				t.Errorf("%s: %s", files.Position(literal.Pos()), literal.Value)
			}
			return true
		})
		return nil
	}
	for _, dir := range []string{testenv.Path("core"), testenv.Path("internal")} {
		err := filepath.WalkDir(dir, check)
		if err != nil {
			t.Fatal(err)
		}
	}
}
