//go:build unix && !linux

package launch

import "github.com/benchctl/benchctl/internal/deploy/host"

// Own returns the running plugin's binary, for nodes that run the same executable. On this
// system, that is the private copy which the plugin was started from. Own returns nil if the
// plugin runs on a remote host.
func (p *Plugin) Own() *host.Program {
	if p.process.remoteProcess != nil {
		return nil
	}
	running := p.process.binary.runs
	return &host.Program{Name: running, Path: running}
}
