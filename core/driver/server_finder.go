package driver

import (
	"context"
	"path/filepath"
	"slices"
)

// A ServerFinder is a Provisioner whose servers may be installed under another path on each
// host, and need not be installed where benchctl runs.
//
// If the nodes are remote and do not run a bundled server, benchctl starts the plugin on each
// node host, and calls FindServers, Guarantees and Provision there. It starts each node as
// the plugin on that node's host describes it. Provision must therefore keep no state, and must
// derive random values from Setup.Secret. If Setup.Servers is set, Guarantees must not search.
type ServerFinder interface {
	Provisioner
	// FindServers returns the programs that the nodes need on this machine, including the missing ones.
	FindServers(ctx context.Context, setup Setup) []InstalledServer
}

// InstalledServer is a server, or a runtime such as Java, that the user must install.
type InstalledServer struct {
	Name    string `json:"name"`
	Version string `json:"version,omitempty"` // empty if unknown
	Path    string `json:"path,omitempty"`
	// Missing says in one line why the program cannot be used, and how to install it.
	Missing string `json:"missing,omitempty"`
	Host    string `json:"host,omitempty"` // set by benchctl
}

// RemoteNodes reports whether benchctl deploys the nodes on other machines. The hosts of an
// emulated network are not remote.
func (s Setup) RemoteNodes() bool {
	return !s.External && len(s.NodeHosts) > 0 && s.NodeHosts[0] != "network"
}

// WithoutLookup returns options for which [FillOptions] keeps the given bare names of programs,
// so that each node host can look them up on its own PATH.
func WithoutLookup(options []Option, given map[string]string) []Option {
	options = slices.Clone(options)
	for i, o := range options {
		value, ok := given[o.Name]
		if !ok {
			value = o.Default
		}
		if o.Type == Program && filepath.Base(value) == value {
			options[i].Type = String
		}
	}
	return options
}
