package cli

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// unpackArchive returns the path of a copy of an archive in testdata, which may be compressed.
func unpackArchive(t testing.TB, name string) string {
	t.Helper()
	original, err := os.Open(filepath.Join("testdata", name))
	testenv.Must(t, err)
	defer original.Close()
	var unpacked io.Reader = original
	if strings.HasSuffix(name, ".gz") {
		unpacked, err = gzip.NewReader(original)
		testenv.Must(t, err)
	}
	content, err := io.ReadAll(unpacked)
	testenv.Must(t, err)
	file := filepath.Join(t.TempDir(), "archive.db")
	testenv.Must(t, os.WriteFile(file, content, 0o600))
	return file
}

// bothSuites returns an archive of a comparison and a sizing, from release 0.10.0.
func bothSuites(t *testing.T) string {
	t.Helper()
	return unpackArchive(t, "archives/both-suites-5.db.gz")
}
