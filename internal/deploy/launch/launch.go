package launch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/go-plugin"
	"github.com/hashicorp/go-plugin/runner"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

const startTimeout = 15 * time.Second

// connectTimeout, if not 0, replaces the start timeout for connecting. Only tests set it.
var connectTimeout time.Duration

// Options configures how a plugin is launched.
type Options struct {
	// Log receives the plugin's log lines at their own levels. Lines without a level,
	// stack traces and messages about the launch are logged at debug level. If Log is nil,
	// nothing is logged.
	Log hclog.Logger
	// StartTimeout is the timeout for the plugin's handshake. 0 means 15 s.
	StartTimeout time.Duration
	// Env holds extra environment variables for the plugin.
	Env map[string]string
	// Host is where the plugin runs; nil means the local machine. On a remote machine the
	// plugin inherits none of benchctl's environment.
	Host host.Host
	// Admit, if not nil, is called with the binary's hexadecimal SHA-256 before it runs.
	// An error rejects the binary.
	Admit func(sha256 string) error
}

// Plugin is a running plugin.
type Plugin struct {
	name    string
	within  time.Duration // handshake timeout
	process *pluginProcess
	socket  socket // directory for the plugin's socket
	client  *plugin.Client
	*client.Client
	stderr  *tail
	trace   *trace
	address string  // socket address
	frames  string  // address of a plugin without an engine
	driver  *Plugin // if this is an engine, the plugin that it drives
	// addressRejected is set if the plugin announced an address that must not be used.
	addressRejected bool
	closed          sync.Once
	gone            chan struct{} // closed when the process is no longer needed
	fault           atomic.Value  // holds a string that says why benchctl killed the process
}

// Launch starts the plugin at path for a store and checks that the protocol versions
// match. The binary that runs is guaranteed to be the one that was hashed.
func Launch(ctx context.Context, store, path string, options Options) (*Plugin, error) {
	if options.Log == nil {
		options.Log = hclog.NewNullLogger()
	}
	if options.StartTimeout == 0 {
		options.StartTimeout = startTimeout
	}
	path, err := filepath.Abs(path) // the plugin may use a different working directory
	if err != nil {
		return nil, client.Failf(err, "find plugin %s: %v", path, err)
	}
	open := func(directory string) (*binary, error) { return openBinary(path, directory, options.Admit) }
	p, err := launch(ctx, store, open, nil, options)
	if err == nil && p.frames != "" {
		return p.withEngine(ctx, options)
	}
	return p, err
}

// launch starts a plugin. If `driven` is not nil, it starts an engine for that plugin
// instead.
func launch(ctx context.Context, store string, open func(directory string) (*binary, error), driven *Plugin, options Options) (*Plugin, error) {
	secure, certificate, err := newMutualTLS()
	if err != nil {
		return nil, client.Failf(err, "create a certificate for plugin %s: %v", store, err)
	}
	socket, err := newSocket(ctx)
	if err != nil {
		return nil, err
	}
	runs, err := open(socket.directory)
	if err != nil {
		_ = socket.remove() // a later sweep removes any leftovers
		return nil, err
	}
	var on *remoteProcess
	if options.Host != nil {
		if on, err = newRemoteProcess(ctx, options.Host, runs); err != nil {
			runs.close()
			return nil, errors.Join(err, socket.remove())
		}
	}
	p := &Plugin{name: store, within: options.StartTimeout, socket: socket, stderr: &tail{}, trace: &trace{}, driver: driven, gone: make(chan struct{})}
	allowed := &allowance{burst: logBurst, second: logSecond}
	allowed.spent = func() { p.end(fmt.Sprintf("it flooded its log with more than %d MiB", allowed.burst>>20)) }
	output := func() io.Writer {
		r := &router{log: options.Log.Named(store), tail: p.stderr, trace: p.trace}
		return &lines{take: r.take, allowed: allowed}
	}
	mark := plugin.EnvUnixSocketDir + "=" + socket.directory
	environment := process.MakeEnv(options.Env, driver.HomeVariable(store), driver.CredentialsVariable(store))
	if on != nil {
		mark = plugin.EnvUnixSocketDir + "=" + on.directory
		if !on.host.About().Here {
			environment = process.ListEnv(options.Env)
		}
	}
	if driven != nil {
		environment = append(environment, protocol.FramesVariable+"="+driven.frames)
	}
	p.process = &pluginProcess{binary: runs, mark: mark, remoteProcess: on, cmd: &exec.Cmd{Stderr: output()}, ended: make(chan struct{})}
	dialling := append(client.DialOptions(), grpc.WithIdleTimeout(0),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: cmp.Or(connectTimeout, options.StartTimeout)}))
	if on != nil {
		dialling = append(dialling, on.dialer(func() string { return p.address }))
	}
	p.client = plugin.NewClient(&plugin.ClientConfig{
		ProtocolVersion:  protocol.Version,
		MagicCookieKey:   protocol.CookieKey,
		MagicCookieValue: protocol.CookieValue,
		VersionedPlugins: map[int]plugin.PluginSet{
			protocol.Version: {protocol.PluginName: grpcPlugin{}},
		},
		RunnerFunc: func(_ hclog.Logger, cmd *exec.Cmd, unused string) (runner.Runner, error) {
			options.Log.Debug("starting plugin", "path", runs.path, "sha256", runs.sha256)
			p.process.cmd.Env = slices.Concat(environment, cmd.Env, []string{certificate, mark})
			return p.process, os.Remove(unused)
		},
		UnixSocketConfig: &plugin.UnixSocketConfig{TempDir: socket.directory},
		SkipHostEnv:      true,
		TLSConfig:        secure,
		AllowedProtocols: []plugin.Protocol{plugin.ProtocolGRPC, protocol.Frames},
		StartTimeout:     options.StartTimeout,
		// go-plugin redirects the plugin's os.Stdout and os.Stderr here once it is
		// serving.
		SyncStdout: output(),
		SyncStderr: output(),
		Logger:     quiet{options.Log},
		// The connection cannot be re-established (see connect).
		GRPCDialOptions: dialling,
	})
	if err := p.start(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// start runs the process from a thread that stays alive as long as the process is needed,
// because Linux sends the parent-death signal when that thread exits.
func (p *Plugin) start(ctx context.Context) error {
	started := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		err := p.connect()
		p.process.binary.close() // close only now, because an interpreter reads its script after starting
		started <- err
		<-p.gone
	}()
	select {
	case err := <-started:
		if err == nil {
			return nil
		}
		p.Close() // close first, so that all of its output has been read
		return p.explain(err)
	case <-ctx.Done():
		go func() {
			<-started //nolint:errcheck // go-plugin cannot be interrupted while it starts
			p.Close() // close even after a failure, because the locked thread waits for Close
		}()
		return ctx.Err()
	}
}

func (p *Plugin) connect() error {
	addr, err := p.client.Start()
	if err != nil {
		return err
	}
	check := func(addr net.Addr) error { return checkAddress(p.socket.directory, addr) }
	if p.process.remoteProcess != nil {
		check = p.process.remoteProcess.check
	}
	if err := check(addr); err != nil {
		p.addressRejected = true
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
	// The socket is not needed once the connection is established. Remove its directory
	// now, so that a killed plugin leaves nothing behind.
	if byDescriptor {
		_ = p.socket.remove() // Close tries again
	}
	return nil
}

// Path returns the path at which the plugin's binary was found.
func (p *Plugin) Path() string { return p.binary().path }

// SHA256 returns the hexadecimal hash of the plugin's binary.
func (p *Plugin) SHA256() string { return p.binary().sha256 }

// binary returns the plugin's own binary, even if p is its engine.
func (p *Plugin) binary() *binary {
	if p.driver != nil {
		return p.driver.process.binary
	}
	return p.process.binary
}

// PID returns the ID of the process that runs loads.
func (p *Plugin) PID() int { return p.process.pid() }

// PIDs returns the IDs of all of the plugin's processes. The first is the result of
// [Plugin.PID].
func (p *Plugin) PIDs() []int {
	if p.driver != nil {
		return []int{p.PID(), p.driver.PID()}
	}
	return []int{p.PID()}
}

// grpcPlugin makes go-plugin's Dispense return the raw gRPC connection.
type grpcPlugin struct{ plugin.NetRPCUnsupportedPlugin }

func (grpcPlugin) GRPCServer(*plugin.GRPCBroker, *grpc.Server) error {
	return errors.New("benchctl is not a plugin")
}

func (grpcPlugin) GRPCClient(_ context.Context, _ *plugin.GRPCBroker, conn *grpc.ClientConn) (any, error) {
	return conn, nil
}
