package node

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

// DiskSize returns the disk space of the largest node's data and log. It fails unless every node's
// directory can be read. The result is 0 if the nodes keep no data in their directories.
func (c *Cluster) DiskSize(ctx context.Context) (int64, error) {
	sizes := make([]int64, len(c.nodes))
	var measured errgroup.Group
	for i, m := range c.nodes {
		measured.Go(func() (err error) {
			sizes[i], err = m.diskSize(ctx)
			if err != nil {
				return fmt.Errorf("node %s: %w", m.Name, err)
			}
			return nil
		})
	}
	if err := measured.Wait(); err != nil {
		return 0, err
	}
	return slices.Max(append(sizes, 0)), nil
}

func (m *member) diskSize(ctx context.Context) (int64, error) {
	// Node.Data is optional, and some nodes write elsewhere in their directory.
	data, err := host.DiskSize(ctx, m.host, m.place.Dir, m.notData())
	if err != nil || m.place.LogDir == "" {
		return data, err
	}
	log, err := host.DiskSize(ctx, m.host, m.place.LogDir, nil)
	return data + log, err
}

// notData returns the files that benchctl puts into the node's directory.
func (m *member) notData() []string {
	names := []string{mainProcess + logEnding, recordingFile}
	if m.program != "" {
		names = append(names, m.program)
	}
	for _, p := range m.Helpers {
		names = append(names, p.Name+logEnding)
	}
	for name := range m.Files {
		names = append(names, filepath.Clean(name))
	}
	return names
}
