// Package sshtest runs OpenSSH servers with generated keys for tests, on loopback or on
// the hosts of a virtual network.
package sshtest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Server is an sshd that acts as a separate machine, with its own address and directories.
type Server struct {
	Name    string // host name in the test's ssh configuration
	Address string
	Temp    string // temporary directory
	Cache   string // cache directory, shared by the servers of one test
	Path    string // a PATH whose ssh knows only the test's servers
	kill    func()
	ended   <-chan struct{}
}

// place is where a server runs. Its function `start` starts a process there, with stderr
// redirected to a file.
type place struct {
	address string
	port    int
	start   func(args []string, says *os.File) (kill func(), ended <-chan struct{}, err error)
}

// Servers starts n servers on loopback, named n1, n2 and so on. They stop when the test
// ends.
func Servers(t testing.TB, n int) []*Server {
	t.Helper()
	places := make([]place, n)
	for i := range places {
		address := fmt.Sprintf("127.0.0.%d", i+2)
		places[i] = place{address, free(t, address), here}
	}
	return servers(t, places, "")
}

// On starts a server on every host except the last, where the ssh client runs. It requires
// root.
func On(t testing.TB, hosts []*network.Host) []*Server {
	t.Helper()
	last := len(hosts) - 1
	places := make([]place, last)
	for i, h := range hosts[:last] {
		places[i] = place{h.Address.String(), 2222, func(args []string, says *os.File) (func(), <-chan struct{}, error) {
			p, err := h.Start(context.Background(), network.Command{Args: args, Files: []*os.File{nil, nil, says}})
			if err != nil {
				return nil, nil, err
			}
			return func() { p.Signal(syscall.SIGKILL) }, p.Ended(), nil
		}}
	}
	stays, err := hosts[last].Start(context.Background(), network.Command{Args: []string{"sleep", "infinity"}})
	testenv.Must(t, err)
	return servers(t, places, fmt.Sprintf("nsenter -n/proc/%d/ns/net ", stays.ID))
}

func here(args []string, says *os.File) (kill func(), ended <-chan struct{}, err error) {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stderr = says
	if err := cmd.Start(); err != nil {
		return nil, nil, err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = cmd.Wait()
	}()
	return func() { _ = cmd.Process.Kill() }, done, nil
}

// servers starts a server at each place. The argument `from` is a command prefix for
// running ssh.
func servers(t testing.TB, places []place, from string) []*Server {
	t.Helper()
	sshd := testenv.NeedProgram(t, testenv.SSH, "/usr/sbin/sshd")
	ssh, err := exec.LookPath("ssh")
	testenv.Must(t, err)
	if os.Getuid() == 0 { // normally created when the sshd service starts
		testenv.Must(t, os.MkdirAll("/run/sshd", 0o755))
	}
	me, err := user.Current()
	testenv.Must(t, err)
	dir, cache := t.TempDir(), t.TempDir()
	hostKey, userKey := key(t, dir, "host"), key(t, dir, "user")
	public, err := os.ReadFile(hostKey + ".pub")
	testenv.Must(t, err)
	accepted, err := os.ReadFile(userKey + ".pub")
	testenv.Must(t, err)
	authorized := filepath.Join(dir, "authorized")
	write(t, authorized, string(accepted), 0o600)
	var servers []*Server
	config, known := "", ""
	for i, p := range places {
		s := &Server{
			Name: fmt.Sprintf("n%d", i+1), Address: p.address, Temp: t.TempDir(), Cache: cache,
			Path: filepath.Join(dir, "bin") + string(os.PathListSeparator) + os.Getenv("PATH"),
		}
		s.start(t, p, sshd, fmt.Sprintf(`ListenAddress %s
Port %d
HostKey %s
AuthorizedKeysFile %s
StrictModes no
PermitRootLogin yes
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
PidFile none
SetEnv TMPDIR=%s XDG_CACHE_HOME=%s
`, p.address, p.port, hostKey, authorized, s.Temp, s.Cache))
		known += fmt.Sprintf("[%s]:%d %s", p.address, p.port, public)
		config += fmt.Sprintf("Host %s\n\tHostName %s\n\tPort %d\n", s.Name, p.address, p.port)
		servers = append(servers, s)
	}
	config += fmt.Sprintf("Host *\n\tUser %s\n\tIdentityFile %s\n\tIdentitiesOnly yes\n\tUserKnownHostsFile %s\n\tGlobalKnownHostsFile none\n\tBatchMode yes\n",
		me.Username, userKey, filepath.Join(dir, "known"))
	write(t, filepath.Join(dir, "known"), known, 0o600)
	write(t, filepath.Join(dir, "config"), config, 0o600)
	write(t, filepath.Join(dir, "bin", "ssh"), fmt.Sprintf("#!/bin/sh\nexec %s%s -F %s/config \"$@\"\n", from, ssh, dir), 0o700)
	return servers
}

// start starts the server and waits until it listens.
func (s *Server) start(t testing.TB, at place, sshd, config string) {
	t.Helper()
	dir := t.TempDir()
	path, log := filepath.Join(dir, "sshd_config"), filepath.Join(dir, "log")
	write(t, path, config, 0o600)
	says, err := os.Create(log)
	testenv.Must(t, err)
	defer says.Close()
	if s.kill, s.ended, err = at.start([]string{sshd, "-D", "-e", "-f", path}, says); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.End)
	for late := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		said, err := os.ReadFile(log)
		testenv.Must(t, err)
		if strings.Contains(string(said), "Server listening on ") {
			return
		}
		select {
		case <-s.ended:
			t.Fatalf("sshd exited: %s", said)
		default:
		}
		if time.Now().After(late) {
			t.Fatalf("sshd is not listening: %s", said)
		}
	}
}

// End kills the listening sshd. Established connections survive, except on a virtual
// network host, where its child processes are killed too.
func (s *Server) End() {
	s.kill()
	<-s.ended
}

// Left returns the names in the server's temporary directory.
func (s *Server) Left(t testing.TB) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(s.Temp)
	testenv.Must(t, err)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func key(t testing.TB, dir, name string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path).CombinedOutput(); err != nil {
		t.Fatalf("ssh-keygen: %v: %s", err, out)
	}
	return path
}

func free(t testing.TB, address string) int {
	t.Helper()
	l, err := net.Listen("tcp", address+":0")
	testenv.Must(t, err)
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

func write(t testing.TB, path, content string, mode os.FileMode) {
	t.Helper()
	testenv.Must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	testenv.Must(t, os.WriteFile(path, []byte(content), mode))
}
