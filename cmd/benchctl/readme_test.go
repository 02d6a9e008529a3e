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

// quotedOutput matches a page's excerpt of the program's output.
var quotedOutput = regexp.MustCompile("(?s)```text\n(.*?)```")

// The archives are those of the pages' experiments, without their samples. In sizing.db.gz, the operations
// of each second are summed over all threads. Replace an archive whenever its experiment is run again.
func TestPagesQuoteTheirArchives(t *testing.T) {
	t.Parallel()
	for path, archive := range map[string]string{
		"../../README.md":             "etcd-zookeeper.db.gz",
		"../../docs/guides/sizing.md": "sizing.db.gz",
	} {
		text, err := os.ReadFile(path)
		orFatal(t, err)
		printed := string(archiveOutput(t, unpackArchive(t, archive), "report"))
		excerpt := quotedOutput.FindStringSubmatch(string(text))
		if excerpt == nil || !strings.HasPrefix(printed, excerpt[1]) {
			t.Errorf("the excerpt in %s is not the start of the report:\n%s", path, printed)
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
