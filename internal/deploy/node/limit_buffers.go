package node

import (
	"errors"
	"fmt"
)

// LimitBuffers gives the connections to some paused nodes the socket buffers that they would have on Ethernet. It fails
// unless the nodes are on this machine's loopback. Call `release` when they run again, even after an error.
func (c *Cluster) LimitBuffers(names []string) (release func(), err error) {
	var releases []func()
	release = func() {
		for _, r := range releases {
			r()
		}
	}
	for _, name := range names {
		m, err := c.member(name)
		if err != nil {
			return release, err
		}
		processes, running := m.state()
		if !running || len(processes) == 0 {
			return release, fmt.Errorf("limit the buffers of node %s: it has no running process", name)
		}
		for _, p := range processes {
			limiter, ok := p.Process.(interface{ LimitBuffers() (func(), error) })
			if !ok {
				return release, fmt.Errorf("limit the buffers of node %s: %w", name, errors.ErrUnsupported)
			}
			one, err := limiter.LimitBuffers()
			releases = append(releases, one)
			if err != nil {
				return release, fmt.Errorf("limit the buffers of node %s: %w", name, err)
			}
		}
	}
	return release, nil
}
