package machine

import (
	"path/filepath"
	"testing"
)

func TestDataStaysOnADisk(t *testing.T) {
	writable := t.TempDir()
	for name, c := range map[string]struct{ usualKind, other, otherKind, want string }{
		"on a disk":        {"ext4", writable, "xfs", "usual"},
		"in memory":        {"tmpfs", writable, "xfs", writable},
		"both in memory":   {"tmpfs", writable, "overlay on tmpfs", "usual"},
		"other is missing": {"tmpfs", filepath.Join(writable, "missing"), "xfs", "usual"},
	} {
		kinds := map[string]string{"usual": c.usualKind, c.other: c.otherKind}
		got := preferDisk("usual", c.other, func(dir string) (string, error) { return kinds[dir], nil })
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
	t.Setenv("TMPDIR", "/dev/shm")
	if got := DefaultDataDir(); got != "/dev/shm" {
		t.Errorf("got %s instead of the user's choice", got)
	}
}
