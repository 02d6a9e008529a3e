package cli

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// compatDir has a directory for each release, with files that the release produced. The
// README.md in compatDir describes the files.
const compatDir = "testdata/compat"

// releases lists the releases, oldest first.
var releases = []string{
	"9202f77",  // 0.1.0
	"2ea75c2",  // 0.2.0
	"e1024905", // 0.3.0
	"fe603a43", // 0.4.0
	"2021348d", // 0.5.0
	"c8679020", // 0.6.0
	"67b6055a", // 0.7.0
	"ebc548c9", // 0.8.0
	"5cb01816", // 0.9.0
	"edc2a411", // 0.10.0
	"3ae56f03", // 0.11.0
	"cc0754ce", // 0.12.0
	"d5495f57", // 0.13.0
	"787fbf97", // 0.14.0
	"1b3ea99c", // 0.15.0
}

// newestRelease is the release whose documented commands, JSON members, routes and programs must keep working.
var newestRelease = releases[len(releases)-1]

// releasesSince returns `first` and all later releases.
func releasesSince(first string) []string {
	return releases[slices.Index(releases, first):]
}

// releaseFile reads a file of a release.
func releaseFile(t *testing.T, release, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(compatDir, release, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// releaseLines reads a file of a release that has one entry on each line.
func releaseLines(t *testing.T, release, name string) []string {
	t.Helper()
	return strings.Split(strings.TrimSpace(string(releaseFile(t, release, name))), "\n")
}

// releaseArchive copies the archive of a release to benchctl.db in a new directory.
func releaseArchive(t *testing.T, release string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "benchctl.db")
	if err := os.WriteFile(file, releaseFile(t, release, "archive.db"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// decodeExact decodes JSON and keeps numbers as text, since a float64 would round
// nanosecond timestamps.
func decodeExact(t *testing.T, data []byte, into any) {
	t.Helper()
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if err := decoder.Decode(into); err != nil {
		t.Fatalf("decode JSON: %v\n%s", err, data)
	}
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
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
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
	address := strings.TrimSuffix(served(t, releaseArchive(t, newestRelease)), "/")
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
