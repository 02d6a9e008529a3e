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
)

// Main runs the hub or a host's init process and then exits, if this package started the
// current process. Otherwise it returns immediately. A program that can act as a hub must
// call Main at the start of its main function.
func Main() {
	var err error
	switch os.Args[0] {
	case hubName:
		err = serve()
	case hostName:
		err = runInit()
	default:
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// passed is the descriptor of the first extra file given to this package's helper
// processes.
const passed = 3

// hub owns the namespaces and links of a network.
type hub struct {
	mu    sync.Mutex // held while changing the network
	hosts []*namespace
	links *links
}

// serve is the hub's main loop. It returns when the parent closes the control socket.
func serve() error {
	control, err := converse(os.NewFile(passed, "control"))
	if err != nil {
		return err
	}
	runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0))) // the shaper occupies one of the Go scheduler's Ps
	h := &hub{}
	for {
		var r request
		files, err := control.receive(&r)
		if err != nil {
			return nil // the parent closed the socket or was killed
		}
		c, err := converse(files[0])
		if err != nil {
			return err
		}
		go h.serve(c, r, files[1:])
	}
}

// serve handles one request and sends the reply.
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
	_ = c.send(a, opened...) // the caller may have gone
	closeAll(opened)
}

// do executes a request and returns the reply and any files opened for it.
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
	}
	return a, nil, err
}

func (h *hub) host(number int) *namespace {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hosts[number]
}

// context returns a context that is cancelled when the caller closes the conversation.
func (c *conversation) context() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = c.receive(nil) // returns only at EOF
		cancel()
	}()
	return ctx, cancel
}

// build creates the hosts and the links between them.
func (h *hub) build(hosts int) error {
	for range hosts {
		n, err := newNamespace()
		if err != nil {
			return fmt.Errorf("create a network namespace: %w", err)
		}
		h.hosts = append(h.hosts, n)
	}
	var err error
	h.links, err = connect(h.hosts)
	return err
}

// run starts a command's init process and waits for that process to exit. The init process
// takes over the connection c to the caller.
func (h *hub) run(c *conversation, r run, files []*os.File) {
	cmd, err := h.start(c, r, files)
	closeAll(files)
	if err != nil {
		_ = c.send(refusal(err)) // the caller may have gone
		return
	}
	_ = cmd.Wait() // the init process has reported the exit status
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
	cmd.Stdin = files[0]
	cmd.Stdout = files[1]
	cmd.Stderr = files[2]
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

// dial tries each address of a host name in turn. net.Dialer would try them from several
// threads, but only this thread is in the host's namespace.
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
