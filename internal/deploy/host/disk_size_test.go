package host

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// vanishing removes some paths after their directory has been listed.
type vanishing struct {
	fs.FS
	remove func()
}

func (v vanishing) ReadDir(name string) ([]fs.DirEntry, error) {
	defer v.remove()
	return fs.ReadDir(v.FS, name)
}

func TestDiskSize(t *testing.T) {
	const mebibyte = 1 << 20
	dir, content := t.TempDir(), make([]byte, mebibyte)
	rand.Read(content) // some file systems compress
	in := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"db", "wal/node.log", "node.log", "old", "snapshots/old"} {
		if err := This.WriteFile(t.Context(), in(name), content); err != nil {
			t.Fatal(err)
		}
		file, err := os.Open(in(name))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(file.Sync(), file.Close()); err != nil {
			t.Fatal(err)
		}
	}
	err := errors.Join(os.Link(in("db"), in("hard")), os.Symlink(in("node.log"), in("soft")),
		os.WriteFile(in("sparse"), nil, 0o600), os.Truncate(in("sparse"), 100*mebibyte))
	if err != nil {
		t.Fatal(err)
	}
	except := []string{"node.log"}
	if size, err := DiskSize(t.Context(), This, dir, except); err != nil || size/mebibyte != 4 {
		t.Errorf("got %d bytes, %v; want 4 MiB", size, err)
	}
	remove := func() {
		if err := errors.Join(os.RemoveAll(in("old")), os.RemoveAll(in("snapshots"))); err != nil {
			t.Error(err)
		}
	}
	if size, err := allocated(t.Context(), vanishing{os.DirFS(dir), remove}, except); err != nil || size/mebibyte != 2 {
		t.Errorf("with vanishing files: got %d bytes, %v; want 2 MiB", size, err)
	}
	if _, err := DiskSize(t.Context(), This, in("missing"), nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing directory: %v", err)
	}
	if _, err := DiskSize(t.Context(), struct{ Host }{This}, dir, nil); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("host without the method: %v", err)
	}
}
