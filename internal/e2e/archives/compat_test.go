package archives_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// newestRelease is the release whose documented commands, JSON members, routes and programs must keep working.
var newestRelease = clitest.Releases[len(clitest.Releases)-1]

// releaseLines reads a file of a release that has one entry on each line.
func releaseLines(t *testing.T, release, name string) []string {
	t.Helper()
	return strings.Split(strings.TrimSpace(string(clitest.ReleaseFile(t, release, name))), "\n")
}

func TestCompatFlags(t *testing.T) {
	t.Parallel()
	have := map[string]bool{}
	var visit func(path string, cmd *cobra.Command)
	visit = func(path string, cmd *cobra.Command) {
		have[path] = true
		cmd.InitDefaultHelpFlag()
		add := func(flag *pflag.Flag) {
			have[path+" --"+flag.Name] = true
			if flag.Shorthand != "" {
				have[path+" -"+flag.Shorthand] = true
			}
		}
		cmd.LocalFlags().VisitAll(add)
		cmd.InheritedFlags().VisitAll(add)
		for _, sub := range cmd.Commands() {
			for _, name := range append([]string{sub.Name()}, sub.Aliases...) {
				visit(path+" "+name, sub)
			}
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	visit(root.Name(), root)
	for _, line := range releaseLines(t, newestRelease, "flags.txt") {
		if !have[line] {
			t.Errorf("%q of release %s was removed", line, newestRelease)
		}
	}
}

func TestCompatRoutes(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	address := strings.TrimSuffix(clitest.Served(t, clitest.ReleaseArchive(t, newestRelease)), "/")
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for _, line := range releaseLines(t, newestRelease, "routes.txt") {
		fields := strings.Fields(line)
		if len(fields) != 3 {
			t.Fatalf("routes.txt: %q is not METHOD PATTERN EXAMPLE", line)
		}
		request, err := http.NewRequestWithContext(t.Context(), fields[0], address+fields[2], nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close() // the body is not read, because an event stream never ends
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s %s: %s, want 200", fields[0], fields[2], response.Status)
		}
	}
}
