package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrTooOld is the error of [Connect] for an agent that benchctl does not support.
var ErrTooOld = errors.New("benchctl-agent is older than 0.14.0: rebuild it, or the image that contains it, from this release")

// remote is a host.Host backed by an agent at the other end of a stream.
type remote struct {
	about   about
	address atomic.Pointer[string] // if set, replaces about.Address
	session *yamux.Session
	reason  func() string // returns why the stream ended, if known
	meter   *UploadMeter
	closing sync.Once
	closed  error
}

var (
	_ host.DiskSizer = (*remote)(nil)
	_ host.Surveyor  = (*remote)(nil)
)

// Connect returns a host with the given name, backed by the agent at the other end of the
// stream. If the stream has a Reason() string method, that method is used to explain a
// lost connection. Closing the host closes the stream.
func Connect(ctx context.Context, name string, stream io.ReadWriteCloser) (host.Host, error) {
	l, err := newLink(stream, yamux.Client)
	if err != nil {
		return nil, err
	}
	session := l.session
	r := &remote{session: session, meter: UploadMeterOf(ctx)}
	r.reason = sync.OnceValue(l.reason) // cached because it can take seconds and every failing call needs it
	r.about.Name = name
	err = r.ask(ctx, callAbout, struct{}{}, &r.about)
	r.about.Name = name
	if err == nil && !r.about.Supported {
		err = fmt.Errorf("host %s: %w", name, ErrTooOld)
	}
	if err != nil {
		session.Close()
		return nil, err
	}
	return r, nil
}

func (r *remote) About() host.About {
	about := r.about.About
	if address := r.address.Load(); address != nil {
		about.Address = *address
	}
	return about
}

// failed adds the host's name to the error of a call.
func (r *remote) failed(ctx context.Context, err error) error {
	var refused *refusal
	switch {
	case errors.As(err, &refused):
		return fmt.Errorf("host %s: %w", r.about.Name, err)
	case ctx.Err() != nil:
		return fmt.Errorf("host %s did not respond: %w", r.about.Name, context.Cause(ctx))
	case !r.session.IsClosed():
		return fmt.Errorf("host %s: %w", r.about.Name, err)
	}
	if reason := r.reason(); reason != "" {
		return usererr.Errorf(host.ErrLost, "host %s is no longer reachable: %s", r.about.Name, reason)
	}
	return usererr.Errorf(host.ErrLost, "host %s is no longer reachable", r.about.Name)
}

// begin starts a call whose stream stays open after the reply. Cancelling ctx interrupts I/O on the
// stream only until then.
func (r *remote) begin(ctx context.Context, call string, of, value any) (*yamux.Stream, error) {
	text, err := json.Marshal(of)
	if err != nil {
		return nil, err
	}
	stream, err := r.session.OpenStream()
	if err != nil {
		return nil, r.failed(ctx, err)
	}
	settle := context.AfterFunc(ctx, func() { _ = stream.SetDeadline(time.Unix(1, 0)) })
	err = send(stream, question{call, text})
	if err == nil {
		err = awaitReply(stream, value)
	}
	if !settle() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		stream.Close()
		return nil, r.failed(ctx, err)
	}
	return stream, nil
}

// ask makes a simple request-reply call.
func (r *remote) ask(ctx context.Context, call string, of, value any) error {
	stream, err := r.begin(ctx, call, of, value)
	if err != nil {
		return err
	}
	return stream.Close()
}

func (r *remote) Machine(ctx context.Context, dir string) (m host.Machine, err error) {
	err = r.ask(ctx, callMachine, dir, &m)
	return m, err
}

func (r *remote) MakeFolder(ctx context.Context, f host.Folder) (path string, err error) {
	err = r.ask(ctx, callMakeDir, f, &path)
	return path, err
}

func (r *remote) RemoveFolder(ctx context.Context, path string) error {
	return r.ask(ctx, callRemoveDir, path, nil)
}

func (r *remote) WriteFile(ctx context.Context, path string, content []byte) error {
	return r.ask(ctx, callWriteFile, written{path, content}, nil)
}

func (r *remote) ReadFile(ctx context.Context, path string, from int64, maxBytes int) (content []byte, err error) {
	err = r.ask(ctx, callReadFile, read{path, from, maxBytes}, &content)
	return content, err
}

func (r *remote) FreeSpace(ctx context.Context, dir string) (free freespace.Reading, err error) {
	err = r.ask(ctx, callFreeSpace, dir, &free)
	return free, err
}

func (r *remote) DiskSize(ctx context.Context, dir string, except []string) (size int64, err error) {
	err = r.ask(ctx, callDiskSize, sized{dir, except}, &size)
	return size, err
}

func (r *remote) TakePorts(ctx context.Context, n int) (ports []int, err error) {
	err = r.ask(ctx, callTakePorts, n, &ports)
	return ports, err
}

func (r *remote) CheckPorts(ctx context.Context, ports ...int) error {
	return r.ask(ctx, callCheckPorts, ports, nil)
}

// ReleasePorts ignores errors, because a lost host holds no ports.
func (r *remote) ReleasePorts(ports ...int) {
	_ = r.ask(context.Background(), callReleasePorts, ports, nil)
}

func (r *remote) Usage(ctx context.Context, processes []int, groups []string) (u host.Usage, err error) {
	err = r.ask(ctx, callUsage, used{processes, groups}, &u)
	return u, err
}

func (r *remote) Activity(ctx context.Context, groups []string) (a machine.Activity, err error) {
	err = r.ask(ctx, callActivity, groups, &a)
	return a, err
}

func (r *remote) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	compressed := network == "tcp" // the Unix sockets of plugins carry encrypted data
	stream, err := r.begin(ctx, callDial, dialled{network, address, compressed}, nil)
	if err != nil {
		return nil, err
	}
	if compressed {
		return connection{stream, decompressed(stream)}, nil
	}
	return connection{stream, stream}, nil
}

func (r *remote) RoundTrip(ctx context.Context, address string) (took time.Duration, err error) {
	err = r.ask(ctx, callRoundTrip, address, &took)
	return took, err
}

// PlaceProgram uploads the program unless the host has it cached.
func (r *remote) PlaceProgram(ctx context.Context, p *host.Program, path string) error {
	if is := machineOf(p.Path); is != 0 && r.about.Machine != 0 && is != r.about.Machine {
		return fmt.Errorf("host %s: the program %s is built for %v, but the host is %v: build the plugin for the host, or use hosts of the same architecture",
			r.about.Name, filepath.Base(p.Name), nameOf(is), nameOf(r.about.Machine))
	}
	file, sum, size, err := p.Open()
	if err != nil {
		return err
	}
	defer file.Close()
	there := false
	stream, err := r.begin(ctx, callProgram, program{filepath.Base(p.Name), sum, size, path, true}, &there)
	if err != nil {
		return err
	}
	defer stream.Close()
	defer context.AfterFunc(ctx, func() { _ = stream.SetDeadline(time.Unix(1, 0)) })()
	if !there {
		err = r.sendProgram(ctx, stream, Upload{Host: r.about.Name, Name: p.Name, Content: file, Size: size})
		if err != nil {
			return err
		}
	}
	err = awaitReply(stream, nil)
	if err != nil {
		return r.failed(ctx, err)
	}
	return nil
}

// Close stops all processes on the host, and then the agent.
func (r *remote) Close() error {
	r.closing.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), Silence)
		defer cancel()
		r.closed = r.ask(ctx, callClose, struct{}{}, nil)
		r.session.Close()
	})
	return r.closed
}

// remoteProcess is a process on a remote host.
type remoteProcess struct {
	started
	stream  *yamux.Stream
	paused  chan struct{} // holds the agent's acknowledgement of SIGSTOP
	dropped chan string   // holds its answer to dropPackets
	ended   chan struct{}
	how     string

	delivering sync.Mutex // held until the agent has answered `deliver`
	delivered  chan error // holds that answer
	survivor   error      // names a process that outlived this one; set before `ended` is closed
}

func (r *remote) Start(ctx context.Context, c host.Command) (host.Process, error) {
	p := &remoteProcess{paused: make(chan struct{}, 1), dropped: make(chan string, 1), delivered: make(chan error, 1), ended: make(chan struct{})}
	var err error
	if p.stream, err = r.begin(ctx, callStart, command{c.Args, c.Env, c.Dir, c.Log, c.Finally, c.Tree, c.User}, &p.started); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.ended)
		defer p.stream.Close()
		for p.how == "" {
			var n news
			if err := receive(p.stream, &n); err != nil {
				p.how = r.failed(context.Background(), err).Error()
				return
			}
			p.how = n.How
			if n.Paused && len(p.paused) == 0 {
				p.paused <- struct{}{}
			}
			if n.Dropped != nil && len(p.dropped) == 0 {
				p.dropped <- *n.Dropped
			}
			if n.How != "" {
				p.survivor = survivorIn(n)
			} else if n.Survivor != nil && len(p.delivered) == 0 {
				p.delivered <- survivorIn(n)
			}
			write(c.Stdout, n.Stdout)
			write(c.Stderr, n.Stderr)
		}
	}()
	return p, nil
}

// write forwards a process's output to the writer `to`, which may be nil.
func write(to io.Writer, text []byte) {
	if to != nil && len(text) > 0 {
		_, _ = to.Write(text)
	}
}

func (p *remoteProcess) ID() int                { return p.started.ID }
func (p *remoteProcess) Logged() int64          { return p.started.Logged }
func (p *remoteProcess) Ended() <-chan struct{} { return p.ended }
func (p *remoteProcess) How() string            { return p.how }

// DropPackets makes the stopped process ignore all packets.
func (p *remoteProcess) DropPackets() error {
	if !p.Drops {
		return errors.ErrUnsupported
	}
	err := send(p.stream, dropPackets)
	if err != nil {
		return err
	}
	select {
	case failure := <-p.dropped:
		if failure != "" {
			return errors.New(failure)
		}
		return nil
	case <-p.ended:
		return errors.New("the process has ended")
	}
}

// Signal ignores errors, which mean that the process has exited or the host is lost.
func (p *remoteProcess) Signal(s syscall.Signal) {
	if err := send(p.stream, signals.toWire(s)); err != nil || s != syscall.SIGSTOP {
		return
	}
	select {
	case <-p.paused:
	case <-p.ended:
	case <-time.After(Silence):
	}
}

// Deliver is like Signal, but fails if SIGSTOP or SIGKILL left a process running.
func (p *remoteProcess) Deliver(s syscall.Signal) error {
	p.delivering.Lock()
	defer p.delivering.Unlock()
	_ = send(p.stream, deliver+signals.toWire(s)) // fails only if the process is ending, or the host is lost
	select {
	case err := <-p.delivered:
		return err
	case <-p.ended:
		return p.survivor
	}
}

// survivorIn returns the agent's report of a process that a signal left running, or nil.
func survivorIn(n news) error {
	if n.Survivor == nil || *n.Survivor == "" {
		return nil
	}
	return usererr.Errorf(process.ErrSurvived, "%s", *n.Survivor)
}
