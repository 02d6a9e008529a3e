package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func docPage(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(testenv.Path("docs/" + path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// exceptions reads the table between a page's comments `<!-- NAME: STORES -->` and
// `<!-- /NAME -->`. Each row lists some features, and then the stores that lack them.
func exceptions(t *testing.T, path, name string) (stores []string, lacking map[string][]string) {
	t.Helper()
	table := regexp.MustCompile(`(?s)<!-- ` + name + `: (\S+) -->\n.*?--- \|\n(.*?)<!-- /` + name + ` -->`).FindStringSubmatch(docPage(t, path))
	if table == nil {
		t.Fatalf("%s has no table of %s", path, name)
	}
	stores, lacking = strings.Split(table[1], ","), map[string][]string{}
	if want := []string{"etcd", "zookeeper", "raftembed", "nats", "redis", "consul", "postgres", "kine", "memory"}; !slices.Equal(stores, want) {
		t.Errorf("the table covers %v, want %v", stores, want)
	}
	for line := range strings.Lines(table[2]) {
		features, cell, _ := strings.Cut(strings.Trim(line, "| \n"), " | ")
		without := strings.Split(cell, ", ")
		if cell != "–" && slices.ContainsFunc(without, func(s string) bool { return !slices.Contains(stores, s) }) {
			t.Errorf("%s: %q is not a list of stores", features, cell)
		}
		for feature := range strings.SplitSeq(features, ", ") {
			if lacking[feature] != nil {
				t.Errorf("%s is listed twice", feature)
			}
			lacking[feature] = without
		}
	}
	return stores, lacking
}

// TestDocsListEveryConformanceCase compares the documented table of cases with the suite.
func TestDocsListEveryConformanceCase(t *testing.T) {
	_, table, _ := strings.Cut(docPage(t, "plugins.md"), "| case | what it proves |")
	table, _, _ = strings.Cut(table, "\n\n")
	var listed []string
	for _, row := range regexp.MustCompile(`(?m)^\| ([a-z][a-z, -]*) \|`).FindAllStringSubmatch(table, -1) {
		listed = append(listed, strings.Split(row[1], ", ")...)
	}
	if !slices.Equal(slices.Sorted(slices.Values(listed)), slices.Sorted(slices.Values(conformance.Cases()))) {
		t.Errorf("the table has %v, the suite %v", listed, conformance.Cases())
	}
}

// TestDocsMentionEveryFlag checks that the user docs mention every flag in --help.
func TestDocsMentionEveryFlag(t *testing.T) {
	text := docPage(t, "reference/commands.md") + docPage(t, "reference/behaviour.md")
	usage := regexp.MustCompile(`(?m)^ +(?:-(\w), )?--([a-z-]+)`)
	flags := 0
	var look func(cmd *cobra.Command)
	look = func(cmd *cobra.Command) {
		for _, flag := range usage.FindAllStringSubmatch(cmd.LocalFlags().FlagUsages(), -1) {
			flags++
			short, long := flag[1], flag[2]
			if !strings.Contains(text, "--"+long) && (short == "" || !strings.Contains(text, " -"+short+" ")) {
				t.Errorf("no page names %s --%s", cmd.CommandPath(), long)
			}
		}
		for _, sub := range cmd.Commands() {
			look(sub)
		}
	}
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	look(root)
	if flags < 30 {
		t.Errorf("only %d flags were looked at", flags)
	}
}
