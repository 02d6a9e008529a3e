package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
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
	})
	if err != nil {
		return nil, err
	}
	return &process{Process: started, name: what.Name, at: time.Now()}, nil
}

func (m *member) logOf(process string) string {
	return filepath.Join(m.place.Dir, process+logEnding)
}

// kill kills processes and their children, and waits until they are gone.
func kill(processes []*process) {
	all := make([]host.Process, len(processes))
	for i, p := range processes {
		p.told.Store(true)
		all[i] = p
	}
	host.Kill(all...)
}

// stop shuts the process down gracefully, and kills it if it does not exit in time.
func (p *process) stop() {
	p.told.Store(true)
	host.Stop(p, stopGrace)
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
