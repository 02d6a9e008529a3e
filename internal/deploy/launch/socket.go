package launch

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

const (
	// longestSocket is the maximum length of a socket path, in bytes, on the most
	// restrictive systems.
	longestSocket = 103
	// socketName is the longest socket name that go-plugin generates.
	socketName = "plugin4294967295"
	// fallbackTempDir is the fallback temporary directory.
	fallbackTempDir = "/tmp"
)

// socket is the directory for a plugin's socket. benchctl connects only to sockets in this
// directory, so a plugin cannot make benchctl touch other files. The directory is removed
// no matter how this process exits.
type socket struct{ directory string }

func newSocket(ctx context.Context) (s socket, err error) {
	dir := os.TempDir()
	if err := prereq.Proc(); err != nil { // plugins are executed through /proc/self/fd
		return s, client.Failf(err, "%v", err)
	}
	if s.directory, err = host.This.MakeFolder(ctx, host.Folder{Name: "plugin"}); err != nil {
		if cause := prereq.Cause(err); cause != nil {
			return s, client.Failf(err, "%v", cause)
		}
		return s, client.Failf(err, "create a directory for the plugin's socket: %v: set TMPDIR to an existing, writable directory", err)
	}
	if len(filepath.Join(s.directory, socketName)) <= longestSocket {
		return s, nil
	}
	if err := s.remove(); err != nil {
		return s, client.Failf(err, "remove the directory for the plugin's socket: %v", err)
	}
	if s.directory, err = host.This.MakeFolder(ctx, host.Folder{In: fallbackTempDir, Name: "plugin"}); err != nil {
		return s, client.Failf(err, "the path of %s is too long for a plugin's socket, and %s cannot be used instead: %v: "+
			"set TMPDIR to a directory with a shorter path", dir, fallbackTempDir, err)
	}
	return s, nil
}

func (s socket) remove() error { return host.This.RemoveFolder(context.Background(), s.directory) }

// checkAddress rejects a Unix address that is not a socket in directory.
func checkAddress(directory string, addr net.Addr) error {
	if addr.Network() != "unix" {
		return nil
	}
	path := filepath.Clean(addr.String())
	if filepath.Dir(path) != directory {
		return fmt.Errorf("the plugin announced socket %q, which is not in $PLUGIN_UNIX_SOCKET_DIR", path)
	}
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != os.ModeSocket {
		return fmt.Errorf("the plugin announced socket %q, but there is no socket at that path", path)
	}
	return nil
}
