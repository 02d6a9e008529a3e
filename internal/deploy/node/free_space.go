package node

import (
	"context"
	"path/filepath"
	"sync"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
)

// WatchSpace watches the file systems of the cluster's directories on each host, until `stop` is called.
func (c *Cluster) WatchSpace(ctx context.Context) (stop func() []freespace.Low) {
	ctx, cancel := context.WithCancel(ctx)
	lows := make([]freespace.Low, len(c.allocation.hostDirs))
	var watching sync.WaitGroup
	for i, dir := range c.allocation.hostDirs {
		place := filepath.Dir(dir.path)
		if about := dir.on.About(); about.Name != "" && !about.Here {
			place += " on " + about.Name
		}
		read := func(ctx context.Context) (freespace.Reading, error) { return freespace.On(ctx, dir.on, dir.path) }
		watching.Go(func() {
			lows[i] = freespace.Watch(ctx, place, read)
			lows[i].OfLog = dir.ofLog
		})
	}
	return func() []freespace.Low {
		cancel()
		watching.Wait()
		return lows
	}
}
