package node

import (
	"context"
	"fmt"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// placeProgram puts the program's build for the node's host at a path on that host.
func (m *member) placeProgram(ctx context.Context, program *host.Program, path string) (err error) {
	about := m.host.About()
	if program.Builds != nil && !prereq.IsLocalPlatform(about.Platform) {
		program, err = program.Builds.For(m.host)
		if err != nil {
			return err
		}
	}
	if !about.Here {
		sum, err := program.SHA256()
		if err != nil {
			return err
		}
		m.uploaded = fmt.Sprintf("%s with sha256 %s", filepath.Base(program.Name), sum)
	}
	return m.host.PlaceProgram(ctx, program, path)
}

// placeOwn links the plugin's binary into the directory of each node that runs this
// binary. The nodes then run the same build as the plugin, even if the original file is
// replaced.
func (d Deployment) placeOwn(ctx context.Context, c *Cluster) error {
	var placed errgroup.Group
	for _, m := range c.nodes {
		if len(m.Command) == 0 && m.host != host.This {
			return fmt.Errorf("node %s runs inside the plugin on this machine: "+
				"choose a setup whose nodes are separate processes, or do not place the nodes on hosts", m.Name)
		}
		link := ""
		for _, command := range m.commands() {
			if d.Own != nil && len(command) > 0 && command[0] == d.Own.Name {
				link = filepath.Join(m.place.Dir, filepath.Base(d.Own.Name))
				command[0] = link
			}
		}
		if link != "" {
			m.program = filepath.Base(link)
			placed.Go(func() error { return m.placeProgram(ctx, d.Own, link) })
		}
	}
	if err := placed.Wait(); err != nil {
		return fmt.Errorf("copy the plugin's binary to the node hosts: %w", err)
	}
	return nil
}
