package launch

import (
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/core/host"
)

// Own returns the binary that runs as the plugin, for nodes that are processes of it: by
// the path that os.Executable tells the plugin, whatever lies there by now. It is nil if
// the plugin has ended, or runs on another host.
func (p *Plugin) Own() *host.Program {
	if p.process.away != nil {
		return nil
	}
	running := fmt.Sprintf("/proc/%d/exe", p.PID())
	path, err := os.Readlink(running)
	if err != nil {
		return nil
	}
	return &host.Program{Name: strings.TrimSuffix(path, " (deleted)"), Path: running}
}
