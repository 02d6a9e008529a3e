package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// compatDir has a directory for each release, with files that the release produced. The
// README.md in compatDir describes the files.
const compatDir = "testdata/compat"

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
	root, _ := newRoot(environment{getenv: func(string) string { return "" }})
	visit(root.Name(), root)
	for _, line := range releaseLines(t, "2ea75c2", "flags.txt") {
		if !have[line] {
			t.Errorf("%q of release 2ea75c2 was removed", line)
		}
	}
}

func TestCompatRoutes(t *testing.T) {
	t.Parallel()
	address := strings.TrimSuffix(served(t, releaseArchive(t, "2ea75c2")), "/")
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for _, line := range releaseLines(t, "2ea75c2", "routes.txt") {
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
