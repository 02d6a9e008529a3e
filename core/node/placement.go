package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/internal/hint"
)

// Host is the address at which the nodes of this machine listen.
const Host = "127.0.0.1"

// ground is what the nodes of a cluster have on their hosts before anything is known of
// them.
type ground struct {
	places  []driver.Place
	hosts   []host.Host // of each place
	folders []folder
}

// folder is one of a cluster on one of its hosts.
type folder struct {
	on   host.Host
	path string
}

// take makes a folder on each host, and below it one for each node that is to live there,
// and finds them ports. Nodes are dealt to the hosts in turn.
func take(ctx context.Context, hosts []host.Host, f host.Folder, n, ports int) (*ground, error) {
	if err := checkAddresses(hosts); err != nil {
		return nil, err
	}
	g := &ground{places: make([]driver.Place, n), hosts: make([]host.Host, n)}
	group, ctx := errgroup.WithContext(ctx)
	folders := make([]folder, min(len(hosts), max(n, 1)))
	for first, on := range hosts[:len(folders)] {
		group.Go(func() error {
			var mine []int
			f := f
			f.Below = nil
			for i := first; i < n; i += len(hosts) {
				mine, f.Below = append(mine, i), append(f.Below, driver.NodeName(i))
			}
			path, err := on.MakeFolder(ctx, f)
			if err != nil {
				return hint.With(hint.OtherDataDir, errkind.Errorf(machine.ErrDataFolder, "create a data directory for the nodes: %w", err))
			}
			folders[first] = folder{on, path}
			free, err := on.TakePorts(ctx, len(mine)*ports)
			if err != nil {
				return err
			}
			for j, i := range mine {
				g.hosts[i] = on
				g.places[i] = driver.Place{Host: on.About().Address, Dir: filepath.Join(path, f.Below[j]), Ports: free[j*ports : (j+1)*ports]}
			}
			return nil
		})
	}
	err := group.Wait()
	for _, f := range folders {
		if f.on != nil {
			g.folders = append(g.folders, f)
		}
	}
	if err != nil {
		return nil, errors.Join(err, g.leave(false))
	}
	return g, nil
}

// checkAddresses refuses hosts of which one cannot be reached by the others.
func checkAddresses(hosts []host.Host) error {
	var near, far []host.About
	for _, on := range hosts {
		if ip := net.ParseIP(on.About().Address); ip != nil && ip.IsLoopback() {
			near = append(near, on.About())
		} else {
			far = append(far, on.About())
		}
	}
	if len(near) == 0 || len(far) == 0 {
		return nil
	}
	return fmt.Errorf("the nodes on %s would listen at %s, where those on %s do not reach them: name the host's address in their network", near[0].Name, near[0].Address, far[0].Name)
}

// leave gives back what was taken; folders are kept if that is asked for.
func (g *ground) leave(keep bool) error {
	for i, on := range g.hosts {
		if on != nil {
			on.ReleasePorts(g.places[i].Ports...)
		}
	}
	if keep {
		return nil
	}
	var errs []error
	for _, f := range g.folders {
		// One that is lost has removed it by itself.
		if err := f.on.RemoveFolder(context.Background(), f.path); err != nil && !errors.Is(err, host.ErrLost) {
			errs = append(errs, fmt.Errorf("remove the nodes' folder: %w: remove it by hand", err))
		}
	}
	return errors.Join(errs...)
}

// here is the ground of a cluster whose folders lie in a folder of this machine.
func here(dir string, places []driver.Place) *ground {
	return &ground{places: places, hosts: slices.Repeat([]host.Host{host.This}, len(places)), folders: []folder{{host.This, dir}}}
}

// Places makes a folder below dir on this machine for each of n nodes, and finds them
// ports, which are the cluster's until it is closed.
func Places(dir string, n, ports int) ([]driver.Place, error) {
	free, err := host.This.TakePorts(context.Background(), n*ports)
	if err != nil {
		return nil, err
	}
	places := make([]driver.Place, n)
	for i := range places {
		places[i] = driver.Place{Host: Host, Dir: filepath.Join(dir, driver.NodeName(i)), Ports: free[i*ports : (i+1)*ports]}
		if err := os.MkdirAll(places[i].Dir, 0o700); err != nil {
			host.This.ReleasePorts(free...)
			return nil, err
		}
	}
	return places, nil
}
