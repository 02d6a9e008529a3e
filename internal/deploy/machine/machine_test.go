package machine_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

func TestEnvironment(t *testing.T) {
	e, err := machine.Read(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if e.Cores < 1 || e.Filesystem == "unknown" || e.Kernel == "" {
		t.Errorf("%+v", e)
	}
	if shm, err := machine.Read(t.Context(), "/dev/shm"); err != nil || !machine.KeptInMemory(shm.Filesystem) {
		t.Errorf("/dev/shm: %+v, %v", shm, err)
	}
	dir := t.TempDir()
	if took, err := machine.Fsync(dir, dir); err != nil || took <= 0 {
		t.Errorf("fsync takes %v, %v", took, err)
	}
	if _, err := machine.Fsync("/nowhere", "/nowhere"); !errors.Is(err, machine.ErrDataFolder) {
		t.Errorf("fsync in a directory that is not there: %v", err)
	}
	otherDir := []usererr.Hint{{Remedy: usererr.OtherDataDir}}
	if _, err := machine.Read(t.Context(), "/nowhere"); !errors.Is(err, machine.ErrDataFolder) || !slices.Equal(usererr.HintOf(err), otherDir) {
		t.Errorf("a directory that is not there: %v", err)
	}
	file := filepath.Join(t.TempDir(), "größe")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, place := range []string{file, "/dev/null", filepath.Join(file, "below")} {
		_, err := machine.Read(t.Context(), place)
		if !errors.Is(err, machine.ErrDataFolder) || !strings.HasPrefix(err.Error(), "cannot use data directory "+place+": ") || !slices.Equal(usererr.HintOf(err), otherDir) {
			t.Errorf("%s, which is not a directory: %v", place, err)
		}
	}
}
