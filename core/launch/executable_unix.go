//go:build unix && !linux

package launch

import "github.com/benchctl/benchctl/core/host"

// Own returns nil: nodes that are processes of the plugin's binary run what lies at its
// path.
func (p *Plugin) Own() *host.Program { return nil }
