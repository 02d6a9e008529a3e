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

// Host is a host of a network. Its processes see this machine's files and no other
// network than this one.
type Host struct {
	Address netip.Addr
	number  int
	clock   time.Duration
	hub     *hubProcess
}

// Carried is how many bytes have passed the interface of a host, headers included.
type Carried struct{ Sent, Received int64 }

// Carried returns what has so far. Unlike Network.Traffic it costs the same however many hosts
// there are.
func (h *Host) Carried(ctx context.Context) (Carried, error) {
	a, err := h.hub.ask(ctx, request{Carried: &h.number})
	return a.Carried, err
}

// Dial connects as a program on the host does: over tcp, udp or unix.
func (h *Host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	f, err := h.open(ctx, request{Dial: &socket{h.number, network, address}})
	if err != nil {
		return nil, fmt.Errorf("dial %s on host %d: %w", address, h.number, err)
	}
	defer f.Close()
	return net.FileConn(f)
}

// Listen listens as a program on the host does, so that the hosts can reach this process.
func (h *Host) Listen(ctx context.Context, network, address string) (net.Listener, error) {
	f, err := h.open(ctx, request{Listen: &socket{h.number, network, address}})
	if err != nil {
		return nil, fmt.Errorf("listen at %s on host %d: %w", address, h.number, err)
	}
	defer f.Close()
	return net.FileListener(f)
}

// open asks for a socket.
func (h *Host) open(ctx context.Context, r request) (*os.File, error) {
	c, err := h.hub.begin(r)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return h.given(ctx, c)
}

// given waits for an answer with one file.
func (h *Host) given(ctx context.Context, c *conversation) (*os.File, error) {
	_, files, err := h.hub.finish(ctx, c)
	if err == nil && len(files) != 1 {
		err = fmt.Errorf("the network passed %d files instead of one", len(files))
	}
	if err != nil {
		closeAll(files)
		return nil, err
	}
	return files[0], nil
}

// Command says how to start a process.
type Command struct {
	Args []string // the program, by its path or its name on PATH, and its arguments
	Env  []string // KEY=value; nil: as this process's
	Dir  string   // in which it runs; empty: as this process
	// Files are its standard input, output and error, and what it has open as 3, 4 and on.
	// What is missing of the first three, or nil, is /dev/null. The caller's own stay open.
	Files []*os.File `json:"-"`
}

// run is a command as it travels.
type run struct {
	Host  int
	Clock time.Duration
	Command
}

// Process is a process on a host. It ends with all that it has started.
type Process struct {
	ID           int // its number among this process's own: on the host it has another
	conversation *conversation
	ended        chan struct{}
	how          string
}

// Start starts a process on the host. What runs there sees the processes that it has
// started itself and no others, and ends when the first of them does.
func (h *Host) Start(ctx context.Context, c Command) (*Process, error) {
	if len(c.Args) == 0 {
		return nil, errors.New("start a process: no program is named")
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
	if len(files) >= mostFiles {
		return nil, fmt.Errorf("start %s: a process can be given %d files, not %d", c.Args[0], mostFiles-1, len(files))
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

// begun waits until a process has been started and returns its number, which the kernel
// says of the handle that it is passed.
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

// wait reads how the process has ended, and waits until nothing is left of it: then no
// other process takes part in the conversation.
func (p *Process) wait() {
	defer close(p.ended)
	defer p.conversation.Close()
	p.how = "signal: killed" // unless it can say otherwise
	for {
		var a answer
		if _, err := p.conversation.receive(&a); err != nil {
			return
		}
		p.how = a.How
	}
}

// Signal sends a signal to the process and its group, unless it has ended. SIGKILL ends
// all that it has started, too.
func (p *Process) Signal(s syscall.Signal) {
	if s == syscall.SIGKILL {
		_ = p.conversation.CloseWrite() // it may have ended by itself
		return
	}
	_ = p.conversation.send(s)
}

// Ended is closed when nothing is left of the process and of what it has started.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// How says how it has ended, as os.ProcessState does: exit status 3.
func (p *Process) How() string {
	<-p.ended
	return p.how
}
