package node

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

func TestDiskSizeOnSeveralHosts(t *testing.T) {
	n1, _ := other(t, "n1", "127.0.0.2")
	n2, cut := other(t, "n2", "127.0.0.3")
	own := &host.Program{Name: "/a/plugin", Path: os.Args[0]}
	c, seen, err := deploy(t, 2, func(_ driver.Setup, places []driver.Place) (nodes []driver.Node) {
		for i, at := range places {
			n := nodeOf(driver.NodeName(i), server(t, "", at, 0), at)
			n.Command, n.Files = []string{own.Name}, map[string]string{"./conf/x": "content"}
			nodes = append(nodes, n)
		}
		return nodes
	}, func(d *Deployment) { d.Hosts, d.Own = []host.Host{n1, n2}, own })
	if err != nil {
		t.Fatal(err)
	}
	const mebibyte = 1 << 20
	for i, m := range c.nodes {
		content := make([]byte, (i+1)*mebibyte)
		rand.Read(content) // some file systems compress
		for _, name := range []string{"log/segment", "node.log"} {
			if err := m.host.WriteFile(t.Context(), filepath.Join(m.place.Dir, name), content); err != nil {
				t.Fatal(err)
			}
		}
	}
	if size, err := c.DiskSize(t.Context()); err != nil || size/mebibyte != 2 {
		t.Errorf("got %d bytes, %v; want the 2 MiB of node-2", size, err)
	}
	cut()
	seen.wait(t, "node-exited node-2")
	if size, err := c.DiskSize(t.Context()); err == nil {
		t.Errorf("got %d bytes although a host is lost", size)
	}
}
