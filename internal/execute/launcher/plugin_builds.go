package launcher

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// FindOn returns the path of the plugin that runs on a host, or on this machine if the host is nil.
func (plugins Plugins) FindOn(on host.Host, store string) (string, error) {
	store = storename.Driver(store)
	if on == nil {
		return plugins.Search.Find(store)
	}
	about := on.About()
	path, err := plugins.Search.FindFor(store, about.Platform)
	if err != nil {
		return "", fmt.Errorf("host %s: %w", about.Name, err)
	}
	return path, nil
}

// admit checks a plugin's hash against the lock, in which each platform's build has its own line.
func (plugins Plugins) admit(path, sha256 string) error {
	if plugins.locked == nil {
		return nil
	}
	return plugins.locked.Check(strings.TrimPrefix(filepath.Base(path), protocol.BinaryPrefix), sha256)
}

// CheckOn returns an error, with its remedy, unless a store's plugin starts on a host. A build
// for another platform must also have the versions of the local plugin, which runs record.
func (plugins Plugins) CheckOn(ctx context.Context, on host.Host, store string, env map[string]string) error {
	store = storename.Driver(store)
	about := on.About()
	remote, err := plugins.versionOn(ctx, on, store, env)
	if err != nil || prereq.IsLocalPlatform(about.Platform) {
		return err
	}
	local, err := plugins.versionOn(ctx, nil, store, env)
	if err != nil || local == remote {
		return err
	}
	return client.Failf(nil, "host %s: %s has version %s, but the local plugin has %s: rebuild it with `%s`",
		about.Name, prereq.PlatformFileName(protocol.BinaryPrefix+store, about.Platform), remote, local, prereq.BuildCommand(about.Platform))
}

// versionOn starts a plugin, and returns its version and that of its bundled server.
func (plugins Plugins) versionOn(ctx context.Context, on host.Host, store string, env map[string]string) (string, error) {
	p, err := plugins.Start(ctx, on, store, env)
	if err != nil {
		return "", err
	}
	defer p.Close()
	d, err := p.Describe(ctx)
	if err != nil || d.StoreVersion == "" {
		return d.Version, err
	}
	return fmt.Sprintf("%s (%s)", d.Version, d.StoreVersion), nil
}

// nodeProgram returns a running plugin's binary for nodes on any platform, or nil.
func (plugins Plugins) nodeProgram(p *launch.Plugin, store string) *host.Program {
	own := p.Own()
	if own != nil {
		own.Builds = &builds{plugins, store}
	}
	return own
}

// builds implements [host.Builds] for a store's plugin.
type builds struct {
	plugins Plugins
	store   string
}

func (b *builds) For(on host.Host) (*host.Program, error) {
	path, err := b.plugins.FindOn(on, b.store)
	if err != nil {
		return nil, err
	}
	// The program remembers this hash, and the host rejects an upload with any other.
	program := &host.Program{Name: path, Path: path}
	sum, err := program.SHA256()
	if err != nil {
		return nil, err
	}
	return program, b.plugins.admit(path, sum)
}
