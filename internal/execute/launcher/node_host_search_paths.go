package launcher

import (
	"context"
	"maps"
	"os"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// startResident starts a plugin with the host's own search paths, followed by this machine's.
func (plugins Plugins) startResident(ctx context.Context, on host.Host, store string, env map[string]string) (*launch.Plugin, error) {
	all := map[string]string{}
	if surveyor, ok := host.AsSurveyor(on); ok {
		local := map[string]string{}
		for _, name := range []string{"PATH", "JAVA_HOME", driver.HomeVariable(store)} {
			local[name] = os.Getenv(name)
		}
		paths, err := surveyor.SearchPaths(ctx, local)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, paths)
	}
	maps.Copy(all, env)
	return plugins.Start(ctx, on, store, all)
}
