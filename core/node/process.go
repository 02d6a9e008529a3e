package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
)

const (
	logEnding = ".log"   // suffix of a process's log file in the node's directory
	logMost   = 32 << 10 // maximum bytes of a log to read
)

// process is a process of a node.
type process struct {
	host.Process
	name string      // unique within the node
	at   time.Time   // start time
	told atomic.Bool // the process was asked to exit
}

// start starts a process in the node's directory and logs its output there.
func (m *member) start(ctx context.Context, what driver.Process, finally []string) (*process, error) {
	started, err := m.host.Start(ctx, host.Command{
		Args: what.Command, Env: what.Env, Dir: m.place.Dir, Log: m.logOf(what.Name), Finally: finally,
		Tree: m.Cgroup == "", // otherwise another program manages the processes, and the cgroup counts their usage
	})
	if err != nil {
		return nil, err
	}
	return &process{Process: started, name: what.Name, at: time.Now()}, nil
}

func (m *member) logOf(process string) string {
	return filepath.Join(m.place.Dir, process+logEnding)
}

// deliver sends a signal. It fails if SIGSTOP or SIGKILL left a process running, provided that
// the host can tell. Signal 0 makes the host search for the process's descendants.
func (p *process) deliver(s syscall.Signal) error {
	err := errors.ErrUnsupported
	if d, ok := p.Process.(interface{ Deliver(syscall.Signal) error }); ok {
		err = d.Deliver(s)
	}
	if !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	if s != 0 {
		p.Signal(s)
	}
	return nil
}

// concurrently calls `do` for all processes at the same time, so that none waits for another's search.
func concurrently(processes []*process, do func(*process) error) error {
	errs := make([]error, len(processes))
	var doing sync.WaitGroup
	for i, p := range processes {
		doing.Go(func() { errs[i] = do(p) })
	}
	doing.Wait()
	return errors.Join(errs...)
}

// kill kills processes and their descendants, and waits until they are gone. It fails if one
// survives, also if that was known before.
func kill(processes []*process) error {
	for _, p := range processes {
		p.told.Store(true)
	}
	return concurrently(processes, func(p *process) error {
		err := p.deliver(syscall.SIGKILL)
		if err == nil {
			<-p.Ended()
		}
		return err
	})
}

// stop shuts the process down gracefully, and kills it if it does not exit in time.
func (p *process) stop() error {
	p.told.Store(true)
	p.Signal(syscall.SIGTERM)
	p.Signal(syscall.SIGCONT) // a paused process cannot handle SIGTERM
	select {
	case <-p.Ended():
	case <-time.After(stopGrace):
	}
	return kill([]*process{p})
}

// readEnd returns the tail of a process's log after an offset.
func (m *member) readEnd(process string, from int64) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	content, err := m.host.ReadFile(ctx, m.logOf(process), from, logMost)
	return strings.ToValidUTF8(strings.TrimSpace(string(content)), "?"), err
}

// readLog returns the tails of the logs of a node's processes, labelled by process name if
// there are several. The result `started` is false if no process was ever started.
func (m *member) readLog() (text string, started bool) {
	var parts []string
	for _, p := range append(slices.Clone(m.Helpers), driver.Process{Name: mainProcess}) {
		text, err := m.readEnd(p.Name, 0)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the process was never started
		}
		if err != nil {
			text = fmt.Sprintf("(its log cannot be read: %v)", err)
		}
		started = true
		if len(m.Helpers) > 0 {
			text = p.Name + ":\n" + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "\n\n"), started
}
