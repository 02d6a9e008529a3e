package node

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

func TestLogDirIsMeasuredLostAndRemoved(t *testing.T) {
	n1, _ := other(t, "n1", "127.0.0.2")
	n2, _ := other(t, "n2", "127.0.0.3")
	parent := t.TempDir()
	c, _, err := deploy(t, 3, func(_ driver.Setup, places []driver.Place) (nodes []driver.Node) {
		for i, at := range places {
			n := nodeOf(driver.NodeName(i), server(t, "", at, 0), at)
			n.Data = "data"
			nodes = append(nodes, n)
		}
		return nodes
	}, func(d *Deployment) {
		d.Hosts = []host.Host{n1, n2}
		d.LogDir = parent
	})
	if err != nil {
		t.Fatal(err)
	}
	entries := func(dir string) int {
		found, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		return len(found)
	}
	const mebibyte = 1 << 20
	content := make([]byte, mebibyte)
	rand.Read(content) // some file systems compress
	places := c.Places()
	for _, place := range places {
		if !strings.HasPrefix(place.LogDir, parent) || entries(place.LogDir) != 0 {
			t.Fatalf("%q is no fresh directory in %s", place.LogDir, parent)
		}
		for _, dir := range []string{place.Dir, place.LogDir} {
			if err := os.WriteFile(filepath.Join(dir, "segment"), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if size, err := c.DiskSize(t.Context()); err != nil || size/mebibyte != 2 {
		t.Errorf("got %d bytes, %v; want 2 MiB", size, err)
	}
	if lows := c.WatchSpace(t.Context())(); len(lows) != 4 || lows[0].OfLog || !lows[3].OfLog {
		t.Errorf("watched %+v, want two directories on each host", lows)
	}
	if err := c.LoseNode(t.Context(), "node-1"); err != nil {
		t.Fatal(err)
	}
	if lost, spared := entries(places[0].LogDir), entries(places[2].LogDir); lost != 0 || spared != 1 {
		t.Errorf("node-1 has %d logs after losing its data, and node-3 has %d", lost, spared)
	}
	if err := c.Close(false); err != nil || entries(parent) != 0 {
		t.Errorf("Close returned %v and left %d directories", err, entries(parent))
	}
}
