package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Host is a host of a virtual network. Its processes share the local filesystem but can
// reach only this network.
type Host struct {
	Address netip.Addr
	number  int
	clock   time.Duration
	hub     *hubProcess
}

// Carried holds the bytes sent and received on a host's interface, including headers.
type Carried struct{ Sent, Received int64 }

// Carried returns the host's byte counters. Unlike Network.Traffic, its cost does not grow
// with the number of hosts.
func (h *Host) Carried(ctx context.Context) (Carried, error) {
	a, err := h.hub.ask(ctx, request{Carried: &h.number})
	return a.Carried, err
}

// Dial connects from the host over tcp, udp or unix.
func (h *Host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	f, err := h.open(ctx, request{Dial: &socket{h.number, network, address}})
	if err != nil {
		return nil, fmt.Errorf("dial %s on host %d: %w", address, h.number, err)
	}
	defer f.Close()
	return net.FileConn(f)
}

// Listen opens a listener on the host, so that the network's hosts can connect to this
// process.
func (h *Host) Listen(ctx context.Context, network, address string) (net.Listener, error) {
	f, err := h.open(ctx, request{Listen: &socket{h.number, network, address}})
	if err != nil {
		return nil, fmt.Errorf("listen on %s on host %d: %w", address, h.number, err)
	}
	defer f.Close()
	return net.FileListener(f)
}

// open requests a socket from the hub.
func (h *Host) open(ctx context.Context, r request) (*os.File, error) {
	c, err := h.hub.begin(r)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return h.given(ctx, c)
}

// given waits for a reply that carries exactly one file.
func (h *Host) given(ctx context.Context, c *conversation) (*os.File, error) {
	_, files, err := h.hub.finish(ctx, c)
	if err == nil && len(files) != 1 {
		err = fmt.Errorf("the virtual network passed %d file descriptors instead of one", len(files))
	}
	if err != nil {
		closeAll(files)
		return nil, err
	}
	return files[0], nil
}

// Command describes how to start a process.
type Command struct {
	Args []string // program (a path, or a name on PATH) and arguments
	Env  []string // KEY=value; nil inherits this process's environment
	Dir  string   // working directory; empty means that of this process
	// Files are the process's descriptors, starting with stdin, stdout and stderr. Nil
	// entries and missing standard streams become /dev/null. The caller's copies stay
	// open.
	Files []*os.File `json:"-"`
}

// run is the wire form of a command.
type run struct {
	Host  int
	Clock time.Duration
	Command
}

// Process is a process on a host. When it exits, its descendants are killed.
type Process struct {
	ID           int // process ID in the caller's PID namespace, not the host's
	conversation *conversation
	ended        chan struct{}
	how          string
}

// Start starts a process on the host in a new PID namespace. The process sees only its own
// descendants, and they are killed when it exits.
func (h *Host) Start(ctx context.Context, c Command) (*Process, error) {
	if len(c.Args) == 0 {
		return nil, errors.New("start a process: empty command")
	}
	if c.Env == nil {
		c.Env = os.Environ()
	}
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer null.Close()
	files := slices.Clone(c.Files)
	for i := range max(3, len(files)) {
		if i == len(files) {
			files = append(files, nil)
		}
		if files[i] == nil {
			files[i] = null
		}
	}
	if len(files) >= maxFiles {
		return nil, fmt.Errorf("start %s: a process can inherit at most %d files, got %d", c.Args[0], maxFiles-1, len(files))
	}
	p := &Process{ended: make(chan struct{})}
	if p.conversation, err = h.hub.begin(request{Run: &run{h.number, h.clock, c}}, files...); err == nil {
		if p.ID, err = h.begun(ctx, p.conversation); err != nil {
			p.conversation.Close()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("start %s on host %d: %w", c.Args[0], h.number, err)
	}
	go p.wait()
	return p, nil
}

// begun waits for a process to start and returns its ID, which it reads from the pidfd in
// the reply.
func (h *Host) begun(ctx context.Context, c *conversation) (id int, err error) {
	handle, err := h.given(ctx, c)
	if err != nil {
		return 0, err
	}
	defer handle.Close()
	about, err := os.ReadFile(fmt.Sprintf("/proc/self/fdinfo/%d", handle.Fd()))
	if err != nil {
		return 0, err
	}
	_, number, _ := strings.Cut(string(about), "Pid:")
	_, err = fmt.Sscan(number, &id)
	return id, err
}

// wait reads the exit status and then waits for EOF, which means that the process and its
// descendants are gone.
func (p *Process) wait() {
	defer close(p.ended)
	defer p.conversation.Close()
	p.how = "signal: killed" // unless a status arrives
	for {
		var a answer
		if _, err := p.conversation.receive(&a); err != nil {
			return
		}
		p.how = a.How
	}
}

// Signal sends a signal to the process group, unless the process has exited. SIGKILL kills
// all descendants too.
func (p *Process) Signal(s syscall.Signal) {
	if s == syscall.SIGKILL {
		_ = p.conversation.CloseWrite() // the process may have exited already
		return
	}
	_ = p.conversation.send(s)
}

// Ended returns a channel that is closed once the process and its descendants are gone.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// How waits for the process and returns its exit status in the format of os.ProcessState,
// such as "exit status 3".
func (p *Process) How() string {
	<-p.ended
	return p.how
}
