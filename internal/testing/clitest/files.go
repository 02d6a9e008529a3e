package clitest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// FileBytes returns the content of a file.
func FileBytes(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	return data
}

// WriteFile writes a file, and ends the test if that fails.
func WriteFile(b testing.TB, name, text string) {
	b.Helper()
	testenv.Must(b, os.WriteFile(name, []byte(text), 0o600))
}

// DirOf returns a temporary directory that the given user owns and can access.
func DirOf(t *testing.T, id int) string {
	t.Helper()
	dir := t.TempDir()
	if id == 0 {
		return dir
	}
	testenv.Must(t, os.Chmod(filepath.Dir(dir), 0o755))
	testenv.Must(t, os.Chown(dir, id, id))
	return dir
}
