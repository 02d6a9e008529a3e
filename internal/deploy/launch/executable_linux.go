package launch

import (
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

// Own returns the running plugin's binary, for nodes that run the same executable. The
// result's Name is the path that os.Executable returns in the plugin, even if that file
// has since been replaced. Own returns nil if the plugin has exited or runs on a remote
// host.
func (p *Plugin) Own() *host.Program {
	if p.process.remoteProcess != nil {
		return nil
	}
	running := fmt.Sprintf("/proc/%d/exe", p.PID())
	path, err := os.Readlink(running)
	if err != nil {
		return nil
	}
	return &host.Program{Name: strings.TrimSuffix(path, " (deleted)"), Path: running}
}
