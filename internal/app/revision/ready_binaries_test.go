package revision

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

func TestShortNames(t *testing.T) {
	for paths, want := range map[string]string{
		"/opt/v1/bin/etcd /opt/v2/bin/etcd": "v1 v2",
		"/opt/etcd-1 /opt/etcd-2":           "etcd-1 etcd-2",
		"/opt/etcd /opt/new/etcd":           "etcd new/etcd",
		"/a/x/etcd /a/y/etcd /b/x/etcd":     "a/x a/y b/x",
		"/opt/etcd /opt/etcd":               "etcd etcd-2",
	} {
		if got := shortNames(strings.Fields(paths)); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %q, want %s", paths, got, want)
		}
	}
}

func TestReadyBinaries(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "v1/server", "old")
	write(t, "v2/server", "old")
	write(t, "v3/server", "new")
	for _, paths := range [][]string{nil, {"v1/server"}, {"v1/server", "v2"}, {"v1/server", "missing"}} {
		if _, err := OpenBinaries(paths); !errors.Is(err, usererr.ErrUsage) {
			t.Errorf("%q: got %v, want a usage error", paths, err)
		}
	}
	s, err := OpenBinaries([]string{"v1/server", "v2/server", "v3/server"})
	if err != nil {
		t.Fatal(err)
	}
	id := ids(s)
	if b := binary(t, s, 2); id[0] != id[1] || id[1] == id[2] || b.SHA256 != id[2] || !filepath.IsAbs(b.Path) || s.Revisions()[2].Short != "v3" {
		t.Errorf("got %+v of %v", b, s.Revisions())
	}
	write(t, "v3/server", "newer")
	if _, err := s.Binary(t.Context(), 2); err == nil || isBuildError(err) {
		t.Errorf("a changed binary: got %v, want a fatal error", err)
	}
}
