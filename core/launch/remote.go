package launch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"

	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/host"
)

// away is a plugin process on a remote host.
type away struct {
	host.Process // nil until started
	host         host.Host
	folder       string // private directory on the host, for the socket
	program      string // path of the plugin binary in that directory
}

// newAway creates a directory on the host with a path short enough for a socket, and
// uploads the hashed binary unless the host has it cached. The upload does not count
// towards the plugin's start timeout.
func newAway(ctx context.Context, on host.Host, runs *binary) (*away, error) {
	folder, err := on.MakeFolder(ctx, host.Folder{Name: "plugin"})
	if err == nil && len(filepath.Join(folder, socketName)) > longestSocket {
		if err = on.RemoveFolder(ctx, folder); err == nil {
			folder, err = on.MakeFolder(ctx, host.Folder{In: everywhere, Name: "plugin"})
		}
	}
	if err != nil {
		return nil, client.Failf(err, "create a directory for the plugin's socket: %v", err)
	}
	a := &away{host: on, folder: folder, program: filepath.Join(folder, filepath.Base(runs.path))}
	if err := on.PlaceProgram(ctx, &host.Program{Name: runs.path, Path: runs.held()}, a.program); err != nil {
		a.leave()
		return nil, cmp.Or(ctx.Err(), client.Failf(err, "plugin %s cannot be started: %v", runs.path, err))
	}
	return a, nil
}

// start runs the program.
func (a *away) start(ctx context.Context, p *process) error {
	read, write := io.Pipe()
	started, err := a.host.Start(ctx, host.Command{Args: []string{a.program}, Env: p.cmd.Env, Dir: a.folder, Stdout: write, Stderr: p.cmd.Stderr})
	if err != nil {
		return err
	}
	a.Process, p.stdout = started, read
	go func() {
		<-started.Ended()
		write.Close()
		close(p.ended)
	}()
	return nil
}

// dialer connects to the plugin's socket through its host.
func (a *away) dialer(at func() string) grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return a.host.Dial(ctx, "unix", at()) })
}

// leave removes the directory. Call it after the process has exited.
func (a *away) leave() { _ = a.host.RemoveFolder(context.Background(), a.folder) } // closing the host removes any leftovers

// check rejects a socket address outside the plugin's directory.
func (a *away) check(addr net.Addr) error {
	if addr.Network() == "unix" && filepath.Dir(filepath.Clean(addr.String())) == a.folder {
		return nil
	}
	return fmt.Errorf("the plugin announced address %q, which is not a socket in $PLUGIN_UNIX_SOCKET_DIR", addr)
}
