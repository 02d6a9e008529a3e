//go:build unix && !linux

package launch

import "github.com/benchctl/benchctl/core/host"

// Own returns nil on this system. Nodes that use the plugin's executable run whatever file
// is at its path.
func (p *Plugin) Own() *host.Program { return nil }
