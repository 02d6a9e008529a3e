package launch

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// engineBinary is the program that runs loads for plugins without a built-in engine.
const engineBinary = "benchctl-engine"

// withEngine starts an engine process for a plugin that has no built-in engine. The engine
// process stands in for the plugin and forwards requests to the plugin.
func (p *Plugin) withEngine(ctx context.Context, options Options) (*Plugin, error) {
	target := platformOf(options.Host)
	program := NewSearch(os.Getenv).Program(prereq.PlatformFileName(engineBinary, target))
	if program == "" {
		p.Close()
		if !prereq.IsLocalPlatform(target) {
			return nil, client.Failf(nil, "plugin %s has no load engine: %v", p.Path(), prereq.BuildNotFound(engineBinary, target))
		}
		return nil, client.Failf(nil, "plugin %s has no load engine, and %s, which provides one, was not found: put it in benchctl's directory or on PATH",
			p.Path(), engineBinary)
	}
	open := func(directory string) (*binary, error) { return openBinary(program, directory, nil) }
	engine, err := launch(ctx, p.name, open, p, options)
	if err != nil {
		p.Close() // close first, so that all of its output has been read
		if output := p.lastOutput(); output != "" {
			err = client.Failf(err, "%v%s", err, output)
		}
		return nil, err
	}
	return engine, nil
}

// Program returns the path of one of benchctl's companion programs, or "" if it is not
// found.
func (s Search) Program(name string) string {
	for _, directory := range s.dirs {
		if path, err := exec.LookPath(filepath.Join(directory, name)); err == nil {
			return path
		}
	}
	return ""
}
