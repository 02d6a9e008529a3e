package node

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
)

// here returns the directories and ports of a local cluster in dir.
func here(dir string, places []driver.Place) *allocation {
	return &allocation{
		places:   places,
		hosts:    slices.Repeat([]host.Host{host.This}, len(places)),
		hostDirs: []hostDir{{on: host.This, path: dir}},
	}
}

// localPlaces creates a local directory under dir for each of n nodes and reserves their ports.
// The ports stay reserved until the cluster is closed.
func localPlaces(dir string, n, ports int) ([]driver.Place, error) {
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
