package launch_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// serveEngineless is a plugin without an engine that disconnects at the first request.
func serveEngineless() {
	listener, err := net.Listen("unix", filepath.Join(os.Getenv("PLUGIN_UNIX_SOCKET_DIR"), "s"))
	if err != nil {
		panic(err)
	}
	fmt.Printf("1|1|unix|%s|frames\n", listener.Addr())
	conn, err := listener.Accept()
	if err == nil {
		_, _ = io.ReadFull(conn, make([]byte, 1))
		fmt.Fprintln(os.Stderr, "out of luck")
	}
	syscall.Exit(0) // avoids the warning that a coverage build prints at exit
}

func TestPluginWithoutEngine(t *testing.T) {
	path := binary(t, "benchctl-plugin-engineless")
	engine := binary(t, "benchctl-engine")
	for _, c := range []struct{ directory, want string }{
		{t.TempDir(), "plugin " + path + " has no load engine, and benchctl-engine, which provides one, was not found: put it in benchctl's directory or on PATH"},
		{filepath.Dir(engine), "plugin " + path + " cannot serve: the driver process closed the connection instead of answering; its last lines:\nout of luck"},
	} {
		t.Setenv("PATH", c.directory)
		p, err := launch.Launch(t.Context(), "engineless", path, launch.Options{})
		if err == nil {
			p.Close()
		}
		if !errors.Is(err, client.ErrPlugin) || err.Error() != c.want {
			t.Errorf("error %v\nwant %s", err, c.want)
		}
	}
}
