package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// member is one node and its processes.
type member struct {
	driver.Node
	host  host.Host
	place driver.Place
	after []*member            // must be ready before this node starts
	users map[string]host.User // by process name

	program  string // name of the plugin's binary in the node's directory; empty if the node does not run it
	uploaded string // identifies that binary, if the host is remote

	limited  *cgroup.Group  // nil without limits
	watchers sync.WaitGroup // of the processes

	control sync.Mutex // held while starting or stopping the node

	mu        sync.Mutex     // guards the fields below; held only briefly
	processes []*nodeProcess // in start order, so the main process is last
	running   bool
	paused    bool
	lost      *nodeProcess // the process that exited unexpectedly, after which the others were killed
	closed    bool         // the node must not be started again
	joins     bool         // the node lost its data and must rejoin
	sockets   []string     // the attach sockets of all JVMs that the node has started
}

// mainProcess is the name of the process that runs a node's Command.
const mainProcess = "node"

func (m *member) state() (processes []*nodeProcess, running bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.processes), m.running
}

var errClosed = errors.New("the cluster is closed")

// begin resets the node's state for a new start.
func (m *member) begin() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.closed:
		return errClosed
	case m.running:
		return errors.New("it is already running")
	}
	m.processes = nil
	m.lost = nil
	m.paused = false
	return nil
}

// add records a started process, or a node in the plugin's process if p is nil. It fails
// if the node has ended in the meantime.
func (m *member) add(p *nodeProcess) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.closed:
		return errClosed
	case m.lost != nil:
		return fmt.Errorf("%s has exited (%s)", m.lost.name, m.lost.How())
	}
	if p != nil {
		m.processes = append(m.processes, p)
		if m.Profile.FlightRecorder && p.name == mainProcess {
			m.sockets = append(m.sockets, attachSocket(p))
		}
	}
	m.running = true
	return nil
}

// lose records that a process exited unexpectedly and returns the node's remaining
// processes. The result `first` is false if the node had already ended.
func (m *member) lose(p *nodeProcess) (left []*nodeProcess, first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.lost != nil || !m.running || !slices.Contains(m.processes, p) {
		return nil, false
	}
	m.lost, m.running = p, false
	return moreslices.Filter(m.processes, func(other *nodeProcess) bool { return other != p }), true
}

// lostProcess returns the process that exited unexpectedly, or nil.
func (m *member) lostProcess() *nodeProcess {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lost
}

// exited is like lostProcess, but also returns a process whose exit has yet to be recorded.
func (m *member) exited() *nodeProcess {
	processes, _ := m.state()
	for _, p := range processes {
		select {
		case <-p.Ended():
			return cmp.Or(m.lostProcess(), p)
		default:
		}
	}
	return nil
}

// pause records whether the node is paused.
func (m *member) pause(is bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.paused = is
}

// resume continues the node's processes after a pause.
func (m *member) resume(processes []*nodeProcess) {
	m.pause(false)
	for _, p := range processes {
		p.Signal(syscall.SIGCONT)
	}
}

// answers reports whether the node is running and not paused.
func (m *member) answers() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.running && !m.paused
}

// markStopped records that the node has stopped.
func (m *member) markStopped() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.running = false
}

// close prevents further starts and returns the processes to kill.
func (m *member) close() (processes []*nodeProcess, running bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	running = m.running
	m.closed, m.running = true, false
	return m.processes, running
}

// launch starts a node and returns its main process, or nil for a node in the plugin's
// process.
func (c *Cluster) launch(ctx context.Context, m *member) (*nodeProcess, error) {
	m.control.Lock()
	defer m.control.Unlock()
	if earlier, running := m.state(); !running {
		err := kill(earlier) // waits for processes that are still exiting
		if err != nil {
			return nil, err
		}
	}
	if err := m.begin(); err != nil {
		return nil, err
	}
	m.limited.Reset()
	if err := m.host.CheckPorts(ctx, m.place.Ports...); err != nil {
		return nil, err
	}
	if len(m.Command) == 0 {
		if err := c.inside.StartNode(ctx, m.Name); err != nil {
			return nil, err
		}
		if err := m.add(nil); err != nil {
			return nil, errors.Join(err, c.inside.KillNode(ctx, m.Name))
		}
		c.event(Started, m.Name, "inside the plugin")
		return nil, nil
	}
	p, err := c.launchProcesses(ctx, m)
	if err != nil {
		processes, _ := m.state()
		_ = kill(processes) // Close reports a survivor
		m.markStopped()
	}
	return p, err
}

// launchProcesses starts a node's processes in order, each after the previous one is
// ready.
func (c *Cluster) launchProcesses(ctx context.Context, m *member) (p *nodeProcess, err error) {
	start := func(what driver.Process) error {
		if p, err = m.start(ctx, what); err != nil {
			return err
		}
		if err := m.add(p); err != nil {
			return errors.Join(err, kill([]*nodeProcess{p}))
		}
		watched := p
		m.watchers.Go(func() { c.watch(m, watched) })
		return nil
	}
	var details strings.Builder
	for _, process := range m.Helpers {
		if err := start(process); err != nil {
			return nil, err
		}
		if err := c.awaitReady(ctx, m, p, process.Ready); err != nil {
			return nil, err
		}
		fmt.Fprintf(&details, ", %s %d", process.Name, p.ID())
	}
	if err := start(driver.Process{Name: mainProcess, Command: m.command(), Env: m.Env, Finally: m.Finally}); err != nil {
		return nil, err
	}
	if m.uploaded != "" {
		details.WriteString(", " + m.uploaded)
	}
	if about := m.host.About(); about.Name != "" {
		fmt.Fprintf(&details, " on %s (%s)", about.Name, about.Address)
	}
	c.event(Started, m.Name, fmt.Sprintf("process %d%s", p.ID(), details.String()))
	return p, nil
}

// watch waits for a process to exit. If the exit was unexpected, it kills the node's other
// processes and reports an event.
func (c *Cluster) watch(m *member, p *nodeProcess) {
	m.awaitExit(p)
	if p.exitRequested.Load() {
		return
	}
	outOfMemory := m.limited.OutOfMemory() // before a restart can reset it
	left, first := m.lose(p)
	if !first {
		return
	}
	_ = kill(left) // a restart or Close reports a survivor
	detail := p.How()
	if p.name != mainProcess {
		detail = p.name + ": " + detail
	}
	e := LifecycleEvent{At: time.Now(), Kind: Exited, Node: m.Name, Detail: detail, OutOfMemory: outOfMemory}
	if outOfMemory {
		e.Detail = m.describeMemoryKill()
	} else {
		e.Cause = c.exitCause(m, p)
	}
	if e.Cause != "" {
		e.Detail += ": " + e.Cause
	}
	c.report(e)
}

// loseData removes the data of a stopped node.
func (m *member) loseData(ctx context.Context) error {
	if err := m.host.RemoveFolder(ctx, filepath.Join(m.place.Dir, m.Data)); err != nil {
		return err
	}
	if m.place.LogDir != "" {
		if err := m.emptyLogDir(ctx); err != nil {
			return err
		}
	}
	m.mu.Lock()
	m.joins = true
	m.mu.Unlock()
	return m.writeFiles(ctx)
}

// emptyLogDir replaces the log directory. A host creates a directory with a given name only for a file in it.
func (m *member) emptyLogDir(ctx context.Context) error {
	if err := m.host.RemoveFolder(ctx, m.place.LogDir); err != nil {
		return err
	}
	placeholder := filepath.Join(m.place.LogDir, "placeholder")
	if err := m.host.WriteFile(ctx, filepath.Join(placeholder, "file"), nil); err != nil {
		return err
	}
	return m.host.RemoveFolder(ctx, placeholder)
}

// command returns the node's command line, with the join arguments if it lost its data.
func (m *member) command() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.joins {
		return slices.Concat(m.Command, m.Joins)
	}
	return m.Command
}

// commands returns the command lines of the node and of its helpers.
func (m *member) commands() [][]string {
	commands := [][]string{m.Command}
	for _, p := range m.Helpers {
		commands = append(commands, p.Command)
	}
	return commands
}

// rewriteCommands replaces the command lines of the node and of its helpers, before the node starts.
func (m *member) rewriteCommands(rewrite func(command []string) []string) {
	m.Command = rewrite(m.Command)
	m.Helpers = slices.Clone(m.Helpers) // nodes may share the slice
	for i, p := range m.Helpers {
		m.Helpers[i].Command = rewrite(p.Command)
	}
}

func (m *member) writeFiles(ctx context.Context) error {
	for name, content := range m.Files {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("node %s: the plugin wants to write %s, which is outside the node's directory", m.Name, name)
		}
		if err := m.host.WriteFile(ctx, filepath.Join(m.place.Dir, name), []byte(content)); err != nil {
			return fmt.Errorf("node %s: %w", m.Name, err)
		}
	}
	return nil
}

// started describes a running node's processes and start time.
type started struct {
	host      host.Host
	pid       int   // main process
	processes []int // main process and helpers
	cgroup    string
	at        time.Time
}

// processes returns the running nodes that have their own processes, by name.
func (c *Cluster) processes() map[string]started {
	all := map[string]started{}
	for _, m := range c.nodes {
		processes, running := m.state()
		if !running || len(processes) == 0 {
			continue
		}
		s := started{host: m.host, cgroup: m.Cgroup, at: processes[0].at}
		for _, p := range processes {
			s.pid = p.ID()
			s.processes = append(s.processes, s.pid)
		}
		all[m.Name] = s
	}
	return all
}
