package node

import (
	"errors"
	"fmt"
)

// DropPackets makes a paused node ignore all packets until it is killed, as a machine without power does.
// It fails if the node's host cannot do that, or does not allow it.
func (c *Cluster) DropPackets(name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	processes, running := m.state()
	if !running || len(processes) == 0 {
		return fmt.Errorf("drop the packets of node %s: it has no running process", name)
	}
	for _, p := range processes {
		dropper, ok := p.Process.(interface{ DropPackets() error })
		err = errors.ErrUnsupported
		if ok {
			err = dropper.DropPackets()
		}
		if err != nil {
			return fmt.Errorf("drop the packets of node %s: %w", name, err)
		}
	}
	return nil
}
