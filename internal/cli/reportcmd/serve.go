package reportcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// Nearby is the default address of the web UI. Only this machine can reach it.
const Nearby = "127.0.0.1:7070"

func Serve(a *cmdenv.App) *cobra.Command {
	listen := Nearby
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve a web UI for the archive and for runs in progress",
		Long: `Serve a read-only web UI with the archive's runs, comparisons, charts and SQL
queries, and a live view of runs in progress, whichever process executes them.

By default only this machine can connect. If --listen names an address that other
machines can reach, they need the access token in the printed URL.`,
		Example: `  benchctl serve
  benchctl serve --listen 0.0.0.0:7070`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			shown, err := ShowRun(a, cmd.Context(), from, listen)
			if err != nil {
				return err
			}
			fmt.Fprintf(a.Stderr, "%s is shown at %s until Ctrl-C\n", a.ArchivePath, shown.page(""))
			return shown.Wait()
		},
	}
	cmd.Flags().StringVar(&listen, "listen", listen, "listen on `ADDRESS`, as HOST:PORT; port 0 picks a free port")
	return cmd
}

// uiServer is a running web UI server.
type uiServer struct {
	Address string // base URL, ending in /
	token   string // access token for remote clients; may be empty
	ended   chan error
}

// page returns the URL of a page, including the access token.
func (s uiServer) page(name string) string {
	if s.token == "" {
		return s.Address + name
	}
	return s.Address + name + "?token=" + s.token
}

// Wait blocks until the server stops, which happens when its context ends.
func (s uiServer) Wait() error { return <-s.ended }

// ListenAt opens the port of the web UI.
func ListenAt(ctx context.Context, address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, cmdenv.Usagef("invalid listen address %q: want HOST:PORT, such as %s", address, Nearby)
	}
	if host == "localhost" || net.ParseIP(host).IsLoopback() {
		if err := prereq.Loopback(); err != nil {
			return nil, err
		}
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, cmdenv.Usagef("%s is in use, perhaps by another `benchctl serve`: choose another port, or port 0 for any free port", address)
	}
	if err != nil {
		return nil, cmdenv.Usagef("cannot listen on %s: %v", address, err)
	}
	return listener, nil
}

// ShowRun starts the web UI for an archive. The server runs until ctx ends.
func ShowRun(a *cmdenv.App, ctx context.Context, from *archive.Archive, listen string) (uiServer, error) {
	listener, err := ListenAt(ctx, listen)
	if err != nil {
		return uiServer{}, err
	}
	host, _, _ := net.SplitHostPort(listen) // listenAt has validated the address
	s := &web.Server{Archive: from, Program: program(), Commands: commands{a}, MarginFlag: "--margin", MetricFlag: "--metric", Names: namesOf(host)}
	if cache, err := os.UserCacheDir(); err == nil {
		s.Cache = filepath.Join(cache, "benchctl")
	}
	at := listener.Addr().(*net.TCPAddr)
	shown := uiServer{Address: "http://" + at.String() + "/", ended: make(chan error, 1)}
	if at.IP.IsUnspecified() {
		shown.Address = fmt.Sprintf("http://%s/", net.JoinHostPort(advertisedHost(host), fmt.Sprint(at.Port)))
	}
	if !at.IP.IsLoopback() {
		s.Token = rand.Text()
		shown.token = s.Token
	}
	server := &http.Server{
		Handler: s.Handler(ctx), BaseContext: func(net.Listener) context.Context { return ctx },
		ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
		ErrorLog: log.New(a.Stderr, "", 0),
	}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	go func() {
		select {
		case err := <-served:
			shown.ended <- err
		case <-ctx.Done():
			ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			if server.Shutdown(ending) != nil {
				_ = server.Close() // disconnect clients that are too slow
			}
			shown.ended <- nil
		}
	}()
	return shown, nil
}

// ServeDuringRun serves the web UI during an experiment, until `done` is called. It does
// nothing if the address `listen` is empty. The UI reads only committed data, as a
// separate process would.
func ServeDuringRun(a *cmdenv.App, ctx context.Context, listen string) (done func(), err error) {
	if listen == "" {
		return func() {}, nil
	}
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	shown, err := ShowRun(a, ctx, from, listen)
	if err != nil {
		cancel()
		return nil, errors.Join(err, from.Close())
	}
	fmt.Fprintf(a.Stderr, "the runs are shown at %s while they happen\n", shown.page("live"))
	return func() {
		cancel()
		_ = shown.Wait() // an error in the UI does not affect the experiment
		_ = from.Close() // read-only, so the error does not matter
	}, nil
}

// namesOf returns the host names that the web UI accepts in addition to IP addresses.
func namesOf(host string) []string {
	var names []string
	if host != "" { // empty means all interfaces
		names = []string{strings.ToLower(host)}
	}
	if name, err := os.Hostname(); err == nil {
		names = append(names, strings.ToLower(name))
	}
	return names
}

// advertisedHost returns the host name to print when the server listens on all interfaces.
func advertisedHost(host string) string {
	if name, err := os.Hostname(); err == nil {
		return name
	}
	return host
}
