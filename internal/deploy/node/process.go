package node

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

// nodeProcess is a process of a node.
type nodeProcess struct {
	host.Process
	name          string      // unique within the node
	at            time.Time   // start time
	exitRequested atomic.Bool // the process was asked to exit
}

// start starts a process in the node's directory and logs its output there.
func (m *member) start(ctx context.Context, what driver.Process) (*nodeProcess, error) {
	started, err := m.host.Start(ctx, host.Command{
		Args:    m.limited.Command(what.Command),
		Env:     what.Env,
		Dir:     m.place.Dir,
		Log:     m.logOf(what.Name),
		Finally: what.Finally,
		User:    m.userOf(what.Name),
		Tree:    m.Cgroup == "", // otherwise another program manages the processes, and the cgroup counts their usage
	})
	if err != nil {
		return nil, err
	}
	return &nodeProcess{Process: started, name: what.Name, at: time.Now()}, nil
}

// concurrently calls `do` for all processes at the same time, so that none waits for another's search.
func concurrently(processes []*nodeProcess, do func(*nodeProcess) error) error {
	errs := make([]error, len(processes))
	var doing sync.WaitGroup
	for i, p := range processes {
		doing.Go(func() { errs[i] = do(p) })
	}
	doing.Wait()
	return errors.Join(errs...)
}
