package present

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
	"sync/atomic"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// DefaultAddress is the default address of the web UI. Only this machine can reach it.
const DefaultAddress = "127.0.0.1:7070"

// WebUI is a running web UI server.
type WebUI struct {
	Address string // base URL, ending in /
	token   string // access token for remote clients; may be empty
	ended   chan error
	server  *web.Server
	again   string // the command that serves the archive at the same address
}

// Page returns the URL of a page, including the access token.
func (u WebUI) Page(name string) string {
	if u.token == "" {
		return u.Address + name
	}
	return u.Address + name + "?token=" + u.token
}

// Wait blocks until the server stops, which happens when its context ends.
func (u WebUI) Wait() error { return <-u.ended }

// Finish sends an experiment's result to the open live pages, and returns the command that shows it again.
// It does not wait for them.
func (u WebUI) Finish(ctx context.Context, experiment int64) (again string) {
	u.server.Finish(ctx, experiment, u.again)
	return u.again
}

// Listen opens the port of the web UI.
func Listen(ctx context.Context, address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, cmdenv.Usagef("invalid listen address %q: want HOST:PORT, such as %s", address, DefaultAddress)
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

// StartWebUI starts the web UI for an archive, which is nil if it does not exist yet. The server runs until
// ctx ends. If `exits` is set, that is at the end of an experiment.
func StartWebUI(ctx context.Context, a *cmdenv.App, from *archive.Archive, listen string, exits bool) (WebUI, error) {
	listener, err := Listen(ctx, listen)
	if err != nil {
		return WebUI{}, err
	}
	host, _, _ := net.SplitHostPort(listen) // Listen has validated the address
	s := &web.Server{Archive: from, Program: program(), Commands: commands{a}, Names: namesOf(host), Exits: exits}
	if cache, err := os.UserCacheDir(); err == nil {
		s.Cache = filepath.Join(cache, "benchctl")
	}
	at := listener.Addr().(*net.TCPAddr)
	shown := WebUI{Address: "http://" + at.String() + "/", ended: make(chan error, 1), server: s, again: "benchctl serve"}
	if bound := net.JoinHostPort(host, fmt.Sprint(at.Port)); bound != DefaultAddress {
		shown.again += " --listen " + escape.Shell(bound)
	}
	if at.IP.IsUnspecified() {
		shown.Address = fmt.Sprintf("http://%s/", net.JoinHostPort(advertisedHost(host), fmt.Sprint(at.Port)))
	}
	if !at.IP.IsLoopback() {
		s.Token = rand.Text()
		shown.token = s.Token
	}
	var handler http.Handler
	var awaited atomic.Pointer[archive.Archive]
	if from != nil {
		handler = s.Handler(ctx)
	} else {
		handler = s.Await(ctx, a.ArchivePath, func() (*archive.Archive, error) {
			opened, err := a.ReadArchive(ctx)
			awaited.Store(opened)
			return opened, err
		})
	}
	server := &http.Server{
		Handler: handler, BaseContext: func(net.Listener) context.Context { return ctx },
		ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
		ErrorLog: log.New(a.Stderr, "", 0),
	}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	go func() {
		var err error
		select {
		case err = <-served:
		case <-ctx.Done():
			ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			if server.Shutdown(ending) != nil {
				_ = server.Close() // disconnect clients that are too slow
			}
		}
		if opened := awaited.Load(); opened != nil {
			_ = opened.Close() // read-only, so the error does not matter
		}
		shown.ended <- err
	}()
	return shown, nil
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
