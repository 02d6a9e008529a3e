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
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// DefaultAddress is the default address of the web UI. Only this machine can reach it.
const DefaultAddress = "127.0.0.1:7070"

// WebUI is a running web UI server.
type WebUI struct {
	Address string // base URL, ending in /
	token   string // access token for remote clients; may be empty
	ended   chan error
}

// Page returns the URL of a page, including the access token.
func (s WebUI) Page(name string) string {
	if s.token == "" {
		return s.Address + name
	}
	return s.Address + name + "?token=" + s.token
}

// Wait blocks until the server stops, which happens when its context ends.
func (s WebUI) Wait() error { return <-s.ended }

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

// StartWebUI starts the web UI for an archive. The server runs until ctx ends.
func StartWebUI(ctx context.Context, a *cmdenv.App, from *archive.Archive, listen string) (WebUI, error) {
	listener, err := Listen(ctx, listen)
	if err != nil {
		return WebUI{}, err
	}
	host, _, _ := net.SplitHostPort(listen) // Listen has validated the address
	s := &web.Server{Archive: from, Program: program(), Commands: commands{a}, Names: namesOf(host)}
	if cache, err := os.UserCacheDir(); err == nil {
		s.Cache = filepath.Join(cache, "benchctl")
	}
	at := listener.Addr().(*net.TCPAddr)
	shown := WebUI{Address: "http://" + at.String() + "/", ended: make(chan error, 1)}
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
