package node

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/internal/deployment/platform"
)

// placeProgram puts the program's build for the node's host at a path on that host.
func (m *member) placeProgram(ctx context.Context, program *host.Program, path string) (err error) {
	about := m.host.About()
	if program.Builds != nil && !platform.IsLocal(about.Platform) {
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
