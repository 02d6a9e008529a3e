package launch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/go-plugin"
	"github.com/hashicorp/go-plugin/runner"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/internal/variables"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/prereq"
)

const (
	startTimeout = 15 * time.Second
	closeTimeout = 5 * time.Second
	endTimeout   = 2 * time.Second // for a plugin without an engine to see that it is no longer needed
)

// crashTimeout is between a broken connection and the end of its process.
var crashTimeout = 5 * time.Second

// Options is how a plugin is launched.
type Options struct {
	// Log takes what the plugin logs, each line at its level; one without a
	// level is at debug, as is a stack trace. What is said of the launch itself
	// is at debug. Nil: nothing is logged.
	Log hclog.Logger
	// StartTimeout is how long the plugin may take to begin to speak; 0: 15 s.
	StartTimeout time.Duration
	// Env has variables that are added to the plugin's environment.
	Env map[string]string
	// Host is what the plugin runs on; nil: this machine. On another machine it has nothing
	// of benchctl's own environment.
	Host host.Host
	// Admit refuses a binary by its hash, in hexadecimal, before it runs; nil: none is.
	Admit func(sha256 string) error
}

// Plugin is a plugin's process.
type Plugin struct {
	name    string
	within  time.Duration // it has to begin to speak
	process *process
	socket  socket // in which the plugin makes its socket
	client  *plugin.Client
	*client.Client
	stderr  *tail
	trace   trace
	address string  // of its socket
	frames  string  // where a plugin without an engine listens
	driver  *Plugin // that plugin, of the engine beside it
	// stranger says that the address which it gave is not to be used.
	stranger bool
	closed   sync.Once
	gone     chan struct{} // closed when the process is no longer needed
	fault    atomic.Value  // why benchctl has ended it, a string
}

// Launch starts the plugin at path for a store and checks that both sides
// speak the same protocol. The bytes that run are the bytes that were hashed.
func Launch(ctx context.Context, store, path string, options Options) (*Plugin, error) {
	if options.Log == nil {
		options.Log = hclog.NewNullLogger()
	}
	if options.StartTimeout == 0 {
		options.StartTimeout = startTimeout
	}
	path, err := filepath.Abs(path) // the plugin runs in a folder of its own choice
	if err != nil {
		return nil, client.Failf(err, "find plugin %s: %v", path, err)
	}
	open := func(folder string) (*binary, error) { return openBinary(path, folder, options.Admit) }
	p, err := launch(ctx, store, open, nil, options)
	if err == nil && p.frames != "" {
		return p.withEngine(ctx, options)
	}
	return p, err
}

// launch starts a plugin, or the engine beside one that has none.
func launch(ctx context.Context, store string, open func(folder string) (*binary, error), beside *Plugin, options Options) (*Plugin, error) {
	socket, err := newSocket(ctx)
	if err != nil {
		return nil, err
	}
	runs, err := open(socket.folder)
	if err != nil {
		_ = socket.remove() // what is left is removed by the next
		return nil, err
	}
	var on *away
	if options.Host != nil {
		if on, err = newAway(ctx, options.Host, runs); err != nil {
			runs.close()
			return nil, errors.Join(err, socket.remove())
		}
	}
	p := &Plugin{name: store, within: options.StartTimeout, socket: socket, stderr: &tail{}, driver: beside, gone: make(chan struct{})}
	allowed := &allowance{burst: logBurst, second: logSecond}
	allowed.spent = func() { p.end(fmt.Sprintf("it floods its log, with more than %d MiB", allowed.burst>>20)) }
	output := func() io.Writer {
		r := &router{log: options.Log.Named(store), tail: p.stderr, trace: &p.trace}
		return &lines{take: r.take, allowed: allowed}
	}
	mark := plugin.EnvUnixSocketDir + "=" + socket.folder
	environment := variables.Make(options.Env, driver.HomeVariable(store), driver.CredentialsVariable(store))
	if on != nil {
		mark = plugin.EnvUnixSocketDir + "=" + on.folder
		if !on.host.About().Here {
			environment = variables.List(options.Env)
		}
	}
	if beside != nil {
		environment = append(environment, protocol.FramesVariable+"="+beside.frames)
	}
	p.process = &process{binary: runs, mark: mark, away: on, cmd: &exec.Cmd{Stderr: output()}, ended: make(chan struct{})}
	dialling := append(client.DialOptions(), grpc.WithIdleTimeout(0),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: options.StartTimeout}))
	if on != nil {
		dialling = append(dialling, on.dialer(func() string { return p.address }))
	}
	p.client = plugin.NewClient(&plugin.ClientConfig{
		HandshakeConfig: plugin.HandshakeConfig{
			ProtocolVersion:  protocol.Version,
			MagicCookieKey:   protocol.CookieKey,
			MagicCookieValue: protocol.CookieValue,
		},
		VersionedPlugins: map[int]plugin.PluginSet{
			protocol.Version: {protocol.PluginName: grpcPlugin{}},
		},
		RunnerFunc: func(_ hclog.Logger, cmd *exec.Cmd, unused string) (runner.Runner, error) {
			options.Log.Debug("starting plugin", "path", runs.path, "sha256", runs.sha256)
			p.process.cmd.Env = slices.Concat(environment, cmd.Env, []string{mark})
			return p.process, os.Remove(unused)
		},
		UnixSocketConfig: &plugin.UnixSocketConfig{TempDir: socket.folder},
		SkipHostEnv:      true,
		AutoMTLS:         true,
		AllowedProtocols: []plugin.Protocol{plugin.ProtocolGRPC, protocol.Frames},
		StartTimeout:     options.StartTimeout,
		// What go-plugin puts in the place of Go's os.Stdout and os.Stderr once it serves.
		SyncStdout: output(),
		SyncStderr: output(),
		Logger:     quiet{options.Log},
		// The connection cannot be made anew: see connect.
		GRPCDialOptions: dialling,
	})
	if err := p.start(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// start runs the process from a thread that lives as long as the process is
// needed, because on Linux the process is killed with the thread that began it.
func (p *Plugin) start(ctx context.Context) error {
	started := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
		err := p.connect()
		p.process.binary.close() // not before: an interpreter reads its script only once it runs
		started <- err
		<-p.gone
	}()
	select {
	case err := <-started:
		if err == nil {
			return nil
		}
		p.Close() // first, so that all that it said has been read
		return p.explain(err)
	case <-ctx.Done():
		go func() {
			<-started //nolint:errcheck // go-plugin cannot be interrupted while it starts
			p.Close() // also after a failure: the thread waits for it
		}()
		return ctx.Err()
	}
}

func (p *Plugin) connect() error {
	addr, err := p.client.Start()
	if err != nil {
		return err
	}
	check := func(addr net.Addr) error { return checkAddress(p.socket.folder, addr) }
	if p.process.away != nil {
		check = p.process.away.check
	}
	if err := check(addr); err != nil {
		p.stranger = true
		return err
	}
	p.address = addr.String()
	if p.client.Protocol() == protocol.Frames {
		p.frames = addr.String()
		return nil
	}
	session, err := p.client.Client()
	if err != nil {
		return err
	}
	raw, err := session.Dispense(protocol.PluginName)
	if err != nil {
		return err
	}
	p.Client = client.New(p.name, raw.(*grpc.ClientConn), p.crashed)
	// The connection stands, so the plugin's socket has served. Without its folder
	// nothing is left of a plugin that is killed.
	if byDescriptor {
		_ = p.socket.remove() // else Close does
	}
	return nil
}

var otherVersion = regexp.MustCompile(`(?i)incompatible (?:core )?API version with plugin\. Plugin version: (\d+)`)

// explain makes one sentence of go-plugin's reasons why a plugin did not start.
func (p *Plugin) explain(err error) error {
	path := p.Path()
	if match := otherVersion.FindStringSubmatch(err.Error()); match != nil {
		version, _ := strconv.Atoi(match[1])
		if version > protocol.Version {
			return client.Failf(err, "plugin %s speaks protocol %d, this benchctl speaks %d: upgrade benchctl", path, version, protocol.Version)
		}
		return client.Failf(err, "plugin %s speaks protocol %d, this benchctl speaks %d: rebuild the plugin with the current core/driver", path, version, protocol.Version)
	}
	switch cause := prereq.Cause(err); {
	case cause != nil:
		return client.Failf(err, "plugin %s cannot be started: %v", path, cause)
	case errors.Is(err, syscall.ETXTBSY):
		return client.Failf(err, "plugin %s is being written: try again when it is whole", path)
	case errors.Is(err, os.ErrPermission):
		return client.Failf(err, "plugin %s may not be executed: %v", path, err)
	case strings.Contains(err.Error(), "exec format error"):
		return client.Failf(err, "%s is no program for this machine: build the plugin with `go build`", path)
	case p.process.pid() == 0: // the system did not start it
		return client.Failf(err, "plugin %s cannot be started: %v", path, err)
	case strings.HasPrefix(firstLine(p.stderr.String()), protocol.CannotServe):
		return client.Failf(err, "plugin %s %s", path, firstLine(p.stderr.String()))
	case p.trace.summary(p.name) != "":
		return client.Failf(err, "plugin %s crashed at startup%s", path, p.lastOutput())
	case strings.Contains(err.Error(), "timeout while waiting"):
		return client.Failf(err, "%s said nothing on its standard output for %v%s: it is no plugin of benchctl, whose main calls plugin.Serve, or this machine is too busy to start it", path, p.within, p.said(err))
	}
	return client.Failf(err, "%s did not begin to speak as a plugin does%s: it is no plugin of benchctl, whose main calls plugin.Serve, or something kept it from serving", path, p.said(err))
}

// said is what a process that is not understood has said, or else how it ended.
func (p *Plugin) said(err error) string {
	if line := firstLine(p.stderr.String()); line != "" {
		return fmt.Sprintf(" (it said: %q)", line)
	}
	if _, rest, ok := strings.Cut(err.Error(), "Unrecognized remote plugin message: "); ok {
		if line := firstLine(rest); line != "" && !strings.HasPrefix(rest, "\n") {
			return fmt.Sprintf(" (it said: %q)", line)
		}
		return fmt.Sprintf(" (%s)", p.process.how())
	}
	if !strings.Contains(err.Error(), "timeout while waiting") {
		return fmt.Sprintf(" (%v)", err)
	}
	return ""
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(line)
}

// Path returns where the plugin's binary was found that runs.
func (p *Plugin) Path() string { return p.binary().path }

// SHA256 returns the hash of that binary, in hexadecimal.
func (p *Plugin) SHA256() string { return p.binary().sha256 }

// binary is the plugin's, though an engine may have taken its place.
func (p *Plugin) binary() *binary {
	if p.driver != nil {
		return p.driver.process.binary
	}
	return p.process.binary
}

// PID returns the number of the process that executes loads.
func (p *Plugin) PID() int { return p.process.pid() }

// PIDs returns those of all processes of the plugin, that one first.
func (p *Plugin) PIDs() []int {
	if p.driver != nil {
		return []int{p.PID(), p.driver.PID()}
	}
	return []int{p.PID()}
}

// Close ends the process: in order if it obeys within a few seconds, else by
// force. It may be called twice.
func (p *Plugin) Close() error {
	p.closed.Do(func() {
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			if p.frames != "" {
				p.awaitEnd(endTimeout) // go-plugin does not know how to ask for it
			}
			if p.stranger { // go-plugin would ask at its address for an end in order
				p.process.kill()
				<-p.process.ended
				return
			}
			p.client.Kill()
		}()
		select {
		case <-ended:
		case <-time.After(closeTimeout):
			p.process.kill()
			<-ended
		}
		if p.driver != nil {
			_ = p.driver.Close()
		}
		_ = p.socket.remove() // what is left is removed by the next
		if p.process.away != nil {
			p.process.away.leave()
		}
		close(p.gone)
	})
	return nil
}

// end ends the process at once for a fault of its own.
func (p *Plugin) end(fault string) {
	p.fault.CompareAndSwap(nil, fault)
	p.process.kill()
}

// crashed returns what is known of a process that ended by itself, or nil if
// it lives. It waits a moment, as a broken connection is often seen first.
func (p *Plugin) crashed(when string) error {
	ended := p.awaitEnd(crashTimeout)
	// That nothing was heard of its end says little, unless its host still answers.
	if on := p.process.away; ended == nil && on != nil && host.Lost(context.Background(), on.host) {
		ended = p.awaitEnd(closeTimeout)
	}
	if ended == nil {
		return nil
	}
	// The stack traces of many threads can exceed the log's allowance.
	if fault, killed := ended.fault.Load().(string); killed && ended.trace.summary(p.name) == "" {
		return client.Failf(nil, "plugin %s was ended %s: %s", p.name, when, fault)
	}
	return client.Failf(nil, "plugin %s ended %s (%s)%s", p.name, when, ended.process.how(), ended.lastOutput())
}

// awaitEnd waits for the process to end, or the plugin that it is beside, and returns
// which of them has, nil for none.
func (p *Plugin) awaitEnd(within time.Duration) *Plugin {
	var beside chan struct{}
	if p.driver != nil {
		beside = p.driver.process.ended
	}
	select {
	case <-p.process.ended:
		return p
	case <-beside:
		return p.driver
	case <-time.After(within):
		return nil
	}
}

// grpcPlugin has go-plugin hand out the connection.
type grpcPlugin struct{ plugin.NetRPCUnsupportedPlugin }

func (grpcPlugin) GRPCServer(*plugin.GRPCBroker, *grpc.Server) error {
	return errors.New("benchctl is no plugin")
}

func (grpcPlugin) GRPCClient(_ context.Context, _ *plugin.GRPCBroker, conn *grpc.ClientConn) (any, error) {
	return conn, nil
}
