package runcmd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestNewPluginPrefersTheInstalledSource(t *testing.T) {
	t.Parallel()
	prefix := t.TempDir()
	executable, installed := filepath.Join(prefix, "bin/benchctl"), filepath.Join(prefix, "share/benchctl/source")
	checkout := testenv.Path(".")
	if found, err := findSource(executable); found != checkout {
		t.Errorf("without an installed source: %q, %v", found, err)
	}
	testenv.Must(t, os.MkdirAll(installed, 0o700))
	testenv.Must(t, os.WriteFile(filepath.Join(installed, "go.mod"), []byte("module github.com/benchctl/benchctl\n"), 0o600))
	if found, err := findSource(executable); found != installed {
		t.Errorf("with an installed source: %q, %v", found, err)
	}
}
