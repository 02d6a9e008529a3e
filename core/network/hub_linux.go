package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Main is the whole program of a process that this package has started, and does not
// return from it. In every other process it returns at once. A program that can become a
// hub calls it before anything else.
func Main() {
	var err error
	switch os.Args[0] {
	case hubName:
		err = serve()
	case hostName:
		err = first()
	default:
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// passed are the files that processes of this package are given after the first three.
const passed = 3

// hub holds a network.
type hub struct {
	mu    sync.Mutex // held while the network is changed
	hosts []*namespace
	links *links
}

// serve is the hub. It ends when whoever started it has closed the conversation.
func serve() error {
	control, err := converse(os.NewFile(passed, "control"))
	if err != nil {
		return err
	}
	runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0))) // the shaper keeps one
	h := &hub{}
	for {
		var r request
		files, err := control.receive(&r)
		if err != nil {
			return nil // also when it was killed
		}
		c, err := converse(files[0])
		if err != nil {
			return err
		}
		go h.serve(c, r, files[1:])
	}
}

// serve does what was asked for and answers.
func (h *hub) serve(c *conversation, r request, files []*os.File) {
	defer c.Close()
	if r.Run != nil {
		h.run(c, *r.Run, files)
		return
	}
	a, opened, err := h.do(c, r)
	if err != nil {
		a = refusal(err)
	}
	_ = c.send(a, opened...) // nobody may wait for it any more
	closeAll(opened)
}

// do does what was asked for, and returns what was opened for it.
func (h *hub) do(c *conversation, r request) (a answer, opened []*os.File, err error) {
	if s := r.Dial; s != nil {
		ctx, cancel := c.context()
		defer cancel()
		opened, err = h.host(s.Host).dial(ctx, s.Network, s.Address)
		return a, opened, err
	}
	if s := r.Listen; s != nil {
		opened, err = h.host(s.Host).listen(s.Network, s.Address)
		return a, opened, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case r.Build > 0:
		err = h.build(r.Build)
	case r.Change != nil:
		err = h.links.change(*r.Change)
	case r.Carried != nil:
		a.Carried, err = h.links.carried(*r.Carried)
	case r.Traffic:
		a.Traffic, err = h.links.traffic()
		a.Processor = processorTime()
	}
	return a, nil, err
}

func (h *hub) host(number int) *namespace {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hosts[number]
}

// context ends when nobody waits for an answer any more.
func (c *conversation) context() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = c.receive(nil) // nothing comes but the end
		cancel()
	}()
	return ctx, cancel
}

// build makes the hosts and the links between them.
func (h *hub) build(hosts int) error {
	for range hosts {
		n, err := newNamespace()
		if err != nil {
			return fmt.Errorf("make a network namespace: %w", err)
		}
		h.hosts = append(h.hosts, n)
	}
	var err error
	h.links, err = connect(h.hosts)
	return err
}

// run starts the first process of a command, which carries on the conversation, and
// returns when nothing is left of it.
func (h *hub) run(c *conversation, r run, files []*os.File) {
	cmd, err := h.start(c, r, files)
	closeAll(files)
	if err != nil {
		_ = c.send(refusal(err)) // nobody may wait for it any more
		return
	}
	_ = cmd.Wait() // how the command has ended it has said
}

func (h *hub) start(c *conversation, r run, files []*os.File) (*exec.Cmd, error) {
	theirs, err := c.File()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	cmd := exec.Command("/proc/self/exe")
	cmd.Args = append([]string{hostName, r.Clock.String(), strconv.Itoa(len(files) - 3)}, r.Args...)
	cmd.Env, cmd.Dir = r.Env, r.Dir
	cmd.Stdin, cmd.Stdout, cmd.Stderr = files[0], files[1], files[2]
	cmd.ExtraFiles = append([]*os.File{theirs}, files[3:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS}
	return cmd, h.host(r.Host).inside(cmd.Start)
}

// dial connects from a host.
func (n *namespace) dial(ctx context.Context, network, address string) (files []*os.File, err error) {
	err = n.inside(func() error {
		c, err := dial(ctx, network, address)
		if err != nil {
			return err
		}
		defer c.Close()
		f, err := c.(interface{ File() (*os.File, error) }).File()
		files = []*os.File{f}
		return err
	})
	return files, err
}

// dial connects to one address after the other that a name has: the Dialer would do so
// from several threads, of which only this one is on the host.
func dial(ctx context.Context, network, address string) (c net.Conn, err error) {
	var dialer net.Dialer
	if network == "unix" {
		return dialer.DialContext(ctx, network, address)
	}
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	found, err := net.DefaultResolver.LookupHost(ctx, name)
	if err != nil {
		return nil, err
	}
	var refused error
	for _, ip := range found {
		if c, err = dialer.DialContext(ctx, network, net.JoinHostPort(ip, port)); err == nil {
			return c, nil
		}
		refused = errors.Join(refused, err)
	}
	return nil, refused
}

// listen listens on a host.
func (n *namespace) listen(network, address string) (files []*os.File, err error) {
	err = n.inside(func() error {
		l, err := net.Listen(network, address)
		if err != nil {
			return err
		}
		defer l.Close()
		f, err := l.(interface{ File() (*os.File, error) }).File()
		files = []*os.File{f}
		return err
	})
	return files, err
}

// processorTime is what the hub has used until now.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail for this process
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
