package main

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// readmeOutput matches the README's excerpt of the program's output.
var readmeOutput = regexp.MustCompile("(?s)```text\n(.*?)```")

// testdata/readme.db.gz is the archive of the README's experiment, without its samples, server
// metrics and logs. Replace it whenever the experiment is run again.
func TestReadmeQuotesTheFindings(t *testing.T) {
	t.Parallel()
	packed, err := os.Open("testdata/readme.db.gz")
	orFatal(t, err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	orFatal(t, err)
	content, err := io.ReadAll(unpacked)
	orFatal(t, err)
	file := filepath.Join(t.TempDir(), "readme.db")
	orFatal(t, os.WriteFile(file, content, 0o600))
	readme, err := os.ReadFile("../../README.md")
	orFatal(t, err)

	printed := string(archiveOutput(t, file, "report", "fsync:0s", "threads:16"))
	excerpts := readmeOutput.FindAllStringSubmatch(string(readme), -1)
	if len(excerpts) == 0 || !strings.HasPrefix(printed, excerpts[0][1]) {
		t.Fatalf("the README's first excerpt is not the start of the report:\n%s", printed)
	}
	for _, excerpt := range excerpts[1:] {
		if !strings.Contains(printed, excerpt[1]) {
			t.Errorf("the report lacks this excerpt of the README:\n%s\nThe report is:\n%s", excerpt[1], printed)
		}
	}
}
