package launch

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/benchctl/benchctl/core/client"
)

// engineBinary is the program that executes the loads of plugins which have no engine.
const engineBinary = "benchctl-engine"

// withEngine starts an engine beside a plugin that has none. It takes the plugin's
// place: what is asked of it, it asks the plugin.
func (p *Plugin) withEngine(ctx context.Context, options Options) (*Plugin, error) {
	program := NewSearch(os.Getenv).Program(engineBinary)
	if program == "" {
		p.Close()
		return nil, client.Failf(nil, "plugin %s has no engine, and %s, which is one, is not there: put it beside benchctl or on PATH", p.Path(), engineBinary)
	}
	open := func(folder string) (*binary, error) { return openBinary(program, folder, nil) }
	engine, err := launch(ctx, p.name, open, p, options)
	if err != nil {
		p.Close() // first, so that all that it said has been read
		if output := p.lastOutput(); output != "" {
			err = client.Failf(err, "%v%s", err, output)
		}
		return nil, err
	}
	return engine, nil
}

// Program returns the path of another program that belongs to benchctl, empty if it is not
// there.
func (s Search) Program(name string) string {
	for _, folder := range s.folders {
		if path, err := exec.LookPath(filepath.Join(folder, name)); err == nil {
			return path
		}
	}
	return ""
}
