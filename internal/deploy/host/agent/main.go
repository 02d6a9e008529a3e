package agent

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// Main runs the agent and returns its exit code. It serves this machine over stdin and
// stdout, or over the first connection from a controller.
func Main(args []string, stderr io.Writer) int {
	flags := flag.NewFlagSet("benchctl-agent", flag.ContinueOnError)
	flags.SetOutput(stderr)
	address := flags.String("address", "", "the `IP` that nodes listen on (default: the server address of the SSH connection, or 127.0.0.1)")
	programs := flags.String("programs", "", "the `DIR` that stores uploaded programs (default: in the user's cache directory)")
	listen := flags.String("listen", "", "listen on `ADDRESS` for the controller (default: use standard input and output)")
	controller := flags.String("controller", "", "the `HASH` of the controller's key, for use with -listen")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	reach := func(context.Context) (io.ReadWriteCloser, error) { return newStdio() }
	if *listen != "" {
		reach = func(ctx context.Context) (io.ReadWriteCloser, error) {
			return await(ctx, *listen, *controller, os.Stdout)
		}
	}
	if err := serve(reach, cmp.Or(*address, cameIn(os.Getenv("SSH_CONNECTION")), "127.0.0.1"), *programs); err != nil {
		fmt.Fprintln(stderr, "benchctl-agent:", err)
		return 1
	}
	return 0
}

func serve(reach func(context.Context) (io.ReadWriteCloser, error), address, programs string) error {
	// These signals shut the agent down gracefully. SIGPIPE must not kill it: if the
	// controller has gone, the agent still has to stop the processes that it started.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	if programs == "" {
		caches, err := os.UserCacheDir()
		if err != nil {
			return err
		}
		programs = filepath.Join(caches, "benchctl")
	}
	stream, err := reach(ctx)
	if err != nil {
		return err
	}
	return Serve(ctx, stream, host.About{Address: address, Platform: prereq.LocalPlatform}, programs)
}

// cameIn returns the server-side address from $SSH_CONNECTION, which holds the client's
// address and port followed by the server's.
func cameIn(connection string) string {
	if fields := strings.Fields(connection); len(fields) == 4 {
		return fields[2]
	}
	return ""
}
