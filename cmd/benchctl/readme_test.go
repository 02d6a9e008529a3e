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
	file := unpackArchive(t, "readme.db.gz")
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

// unpackArchive returns the path of a copy of an archive in testdata, which may be compressed.
func unpackArchive(t *testing.T, name string) string {
	t.Helper()
	original, err := os.Open(filepath.Join("testdata", name))
	orFatal(t, err)
	defer original.Close()
	var unpacked io.Reader = original
	if strings.HasSuffix(name, ".gz") {
		unpacked, err = gzip.NewReader(original)
		orFatal(t, err)
	}
	content, err := io.ReadAll(unpacked)
	orFatal(t, err)
	file := filepath.Join(t.TempDir(), "archive.db")
	orFatal(t, os.WriteFile(file, content, 0o600))
	return file
}
