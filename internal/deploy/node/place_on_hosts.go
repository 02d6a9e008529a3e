package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Host is the address on which local nodes listen.
const Host = "127.0.0.1"

// allocation holds the directories and ports allocated to a cluster's nodes before they are
// provisioned.
type allocation struct {
	places   []driver.Place
	hosts    []host.Host // parallel to places
	hostDirs []hostDir
}

// hostDir is a cluster's directory on one host.
type hostDir struct {
	on    host.Host
	path  string
	ofLog bool // it holds the nodes' write-ahead logs
}

// allocate assigns nodes to hosts round-robin. On each host it creates a directory with one
// subdirectory per node, and reserves the nodes' ports.
func allocate(ctx context.Context, hosts []host.Host, f host.Folder, n, ports int) (*allocation, error) {
	if err := checkAddresses(hosts); err != nil {
		return nil, err
	}
	a := &allocation{places: make([]driver.Place, n), hosts: make([]host.Host, n)}
	group, ctx := errgroup.WithContext(ctx)
	hostDirs := make([]hostDir, min(len(hosts), max(n, 1)))
	for first, on := range hosts[:len(hostDirs)] {
		group.Go(func() error {
			var mine []int
			f := f
			f.Below = nil
			for i := first; i < n; i += len(hosts) {
				mine, f.Below = append(mine, i), append(f.Below, driver.NodeName(i))
			}
			path, err := on.MakeFolder(ctx, f)
			if err != nil {
				return usererr.With(usererr.OtherDataDir, usererr.Errorf(machine.ErrDataFolder, "create a data directory for the nodes: %w", err))
			}
			hostDirs[first] = hostDir{on: on, path: path}
			free, err := on.TakePorts(ctx, len(mine)*ports)
			if err != nil {
				return err
			}
			for j, i := range mine {
				a.hosts[i] = on
				a.places[i] = driver.Place{Host: on.About().Address, Dir: filepath.Join(path, f.Below[j]), Ports: free[j*ports : (j+1)*ports]}
			}
			return nil
		})
	}
	err := group.Wait()
	for _, d := range hostDirs {
		if d.on != nil {
			a.hostDirs = append(a.hostDirs, d)
		}
	}
	if err != nil {
		return nil, errors.Join(err, a.leave(false))
	}
	return a, nil
}

// addLogDirs creates a second directory on each host, with one subdirectory for each node's log.
func (a *allocation) addLogDirs(ctx context.Context, f host.Folder) error {
	for _, data := range slices.Clone(a.hostDirs) {
		var mine []int
		f.Below = nil
		for i, place := range a.places {
			if filepath.Dir(place.Dir) == data.path {
				mine = append(mine, i)
				f.Below = append(f.Below, driver.NodeName(i))
			}
		}
		path, err := data.on.MakeFolder(ctx, f)
		if err != nil {
			return usererr.With(usererr.OtherLogDir, usererr.Errorf(machine.ErrDataFolder, "create a log directory for the nodes: %w", err))
		}
		a.hostDirs = append(a.hostDirs, hostDir{on: data.on, path: path, ofLog: true})
		for _, i := range mine {
			a.places[i].LogDir = filepath.Join(path, driver.NodeName(i))
		}
	}
	return nil
}

// checkAddresses rejects a mix of loopback and non-loopback addresses, because such hosts
// cannot all reach each other.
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
	return fmt.Errorf("the nodes on %s would listen on %s, which the nodes on %s cannot reach: specify the host's address on their shared network",
		near[0].Name, near[0].Address, far[0].Name)
}

// leave releases the ports, and removes the directories unless keep is set.
func (a *allocation) leave(keep bool) error {
	for i, on := range a.hosts {
		if on != nil {
			on.ReleasePorts(a.places[i].Ports...)
		}
	}
	if keep {
		return nil
	}
	var errs []error
	for _, d := range a.hostDirs {
		// Ignore ErrLost: a host that loses its connection removes the directory on its own.
		if err := d.on.RemoveFolder(context.Background(), d.path); err != nil && !errors.Is(err, host.ErrLost) {
			errs = append(errs, fmt.Errorf("remove the nodes' directory: %w: remove it by hand", err))
		}
	}
	return errors.Join(errs...)
}
