package launch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"

	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

// remoteProcess is a plugin process on a remote host.
type remoteProcess struct {
	host.Process // nil until started
	host         host.Host
	directory    string // private directory on the host, for the socket
	program      string // path of the plugin binary in that directory
}

// newRemoteProcess creates a directory on the host, with a path short enough for a socket. It
// uploads the hashed binary unless the host has a cached copy. The upload does not count
// towards the plugin's start timeout.
func newRemoteProcess(ctx context.Context, on host.Host, runs *binary) (*remoteProcess, error) {
	directory, err := on.MakeFolder(ctx, host.Folder{Name: "plugin"})
	if err == nil && len(filepath.Join(directory, socketName)) > longestSocket {
		if err = on.RemoveFolder(ctx, directory); err == nil {
			directory, err = on.MakeFolder(ctx, host.Folder{In: fallbackTempDir, Name: "plugin"})
		}
	}
	if err != nil {
		return nil, client.Failf(err, "create a directory for the plugin's socket: %v", err)
	}
	p := &remoteProcess{host: on, directory: directory, program: filepath.Join(directory, filepath.Base(runs.path))}
	if err := on.PlaceProgram(ctx, &host.Program{Name: runs.path, Path: runs.held()}, p.program); err != nil {
		p.leave()
		return nil, cmp.Or(ctx.Err(), client.Failf(err, "plugin %s cannot be started: %v", runs.path, err))
	}
	return p, nil
}

// start runs the program.
func (p *remoteProcess) start(ctx context.Context, process *pluginProcess) error {
	read, write := io.Pipe()
	started, err := p.host.Start(ctx, host.Command{
		Args: []string{p.program}, Env: process.cmd.Env, Dir: p.directory, Stdout: write, Stderr: process.cmd.Stderr,
	})
	if err != nil {
		return err
	}
	p.Process, process.stdout = started, read
	go func() {
		<-started.Ended()
		write.Close()
		close(process.ended)
	}()
	return nil
}

// dialer connects to the plugin's socket through its host.
func (p *remoteProcess) dialer(at func() string) grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return p.host.Dial(ctx, "unix", at()) })
}

// leave removes the directory. Call it after the process has exited.
func (p *remoteProcess) leave() { _ = p.host.RemoveFolder(context.Background(), p.directory) } // closing the host removes any leftovers

// check rejects a socket address outside the plugin's directory.
func (p *remoteProcess) check(addr net.Addr) error {
	if addr.Network() == "unix" && filepath.Dir(filepath.Clean(addr.String())) == p.directory {
		return nil
	}
	return fmt.Errorf("the plugin announced address %q, which is not a socket in $PLUGIN_UNIX_SOCKET_DIR", addr)
}
