package ssh_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// cheapKeyExchange saves most of the CPU time of a login.
const cheapKeyExchange = "KexAlgorithms curve25519-sha256\n"

// prepend adds text to the top of one of the server's files until the test ends. The file
// "config" is the client configuration, and the file "authorized" holds the key that the
// server accepts.
func prepend(t *testing.T, server *sshtest.Server, name, text string) {
	t.Helper()
	bin, _, _ := strings.Cut(server.Path, ":")
	path := filepath.Join(bin, "..", name)
	before, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, append([]byte(text), before...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.WriteFile(path, before, 0o600); err != nil {
			t.Error(err)
		}
	})
}

// login makes a script the login shell of the server. It gets the command as $1.
func login(t *testing.T, server *sshtest.Server, script string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "login")
	if err := os.WriteFile(path, []byte("set -- \"$SSH_ORIGINAL_COMMAND\"\n"+script+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	prepend(t, server, "authorized", fmt.Sprintf(`command="exec sh '%s'" `, path))
}

// expectUsable connects to host n1 and checks that its agent responds.
func expectUsable(t *testing.T, server *sshtest.Server, agents ssh.Agents) {
	t.Helper()
	h, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, agents)
	if err != nil {
		t.Fatal(err)
	}
	if address := h.About().Address; address != server.Address {
		t.Errorf("the agent reports the address %q", address)
	}
	if err := h.Close(); err != nil {
		t.Error(err)
	}
}

func TestUserConfiguration(t *testing.T) {
	server, agents := sshtest.Servers(t, 1)[0], itself(t)
	t.Setenv("PATH", server.Path)
	prepend(t, server, "config", cheapKeyExchange)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	sockets, err := os.MkdirTemp("", "ssh") // t.TempDir is too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(sockets)
	control := "ControlPath " + filepath.Join(sockets, "master") + "\n"

	t.Run("settings for interactive logins", func(t *testing.T) {
		prepend(t, server, "config", control+fmt.Sprintf(`IgnoreUnknown UseKeychain
UseKeychain yes
RequestTTY force
RemoteCommand tmux attach
PermitLocalCommand yes
LocalCommand touch %s/ran
ControlMaster auto
ControlPersist 10
LocalForward %s %[2]s
RemoteForward %[2]s %[2]s
ExitOnForwardFailure yes
SessionType none
StdinNull yes
ForkAfterAuthentication yes
EscapeChar ~
LogLevel DEBUG3
`, sockets, taken.Addr()))
		expectUsable(t, server, agents)
		if left, err := os.ReadDir(sockets); err != nil || len(left) > 0 {
			t.Errorf("ssh started a control master or a local command: %v, %v", left, err)
		}
	})
	t.Run("an existing control master", func(t *testing.T) {
		prepend(t, server, "config", control)
		master := exec.Command("ssh", "-M", "n1", "echo up; exec cat")
		in, _ := master.StdinPipe()
		out, _ := master.StdoutPipe()
		if err := master.Start(); err != nil {
			t.Fatal(err)
		}
		defer master.Wait()
		defer in.Close()
		if _, err := fmt.Fscan(out, new(string)); err != nil {
			t.Fatal(err)
		}
		prepend(t, server, "authorized", "#") // a new login would be refused
		expectUsable(t, server, agents)
	})
	for _, level := range []string{"QUIET", "DEBUG3"} {
		t.Run("a failure with LogLevel "+level, func(t *testing.T) {
			prepend(t, server, "config", "LogLevel "+level+"\n")
			prepend(t, server, "authorized", "#")
			if _, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, agents); err == nil || !strings.Contains(err.Error(), "Permission denied (publickey)") {
				t.Error(err)
			}
		})
	}
}

func TestLoginShells(t *testing.T) {
	server, agents := sshtest.Servers(t, 1)[0], itself(t)
	t.Setenv("PATH", server.Path)
	prepend(t, server, "config", cheapKeyExchange)
	for _, shell := range []string{"tcsh -f", "fish --no-config"} {
		t.Run(shell, func(t *testing.T) {
			testenv.NeedProgram(t, testenv.Shells, strings.Fields(shell)[0])
			login(t, server, `HOME=`+t.TempDir()+` exec `+shell+` -c "$1"`)
			expectUsable(t, server, agents)
		})
	}
	t.Run("noisy", func(t *testing.T) {
		login(t, server, `printf '%s\n' "$1"; echo warning >&2; head -c 100000 /dev/zero; printf '\033]0;lab\007'; exec sh -c "$1"`)
		expectUsable(t, server, agents)
		if programs, err := ssh.Clean(t.Context(), ssh.Target{Destination: "n1"}); err != nil || len(programs) != 1 {
			t.Errorf("removed: %v, %v", programs, err)
		}
	})
	for _, c := range []struct{ name, script, want string }{
		{"no shell", `echo This account is not available.; exit 1`, `did not run benchctl's command (exit status 1); it printed "This account is not available.\n"`},
		{"no home", `unset HOME XDG_CACHE_HOME; exec sh -c "$1"`, "neither HOME nor XDG_CACHE_HOME is set there"},
		{"no tools", `PATH=/nowhere exec /bin/sh -c "$1"`, "uname is not on its PATH"},
	} {
		t.Run(c.name, func(t *testing.T) {
			login(t, server, c.script)
			if _, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, agents); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v\nwant %s", err, c.want)
			}
		})
	}
	t.Run("a cache mounted noexec", func(t *testing.T) {
		testenv.NeedRoot(t)
		login(t, server, `exec unshare --mount sh -c 'mount -t tmpfs -o noexec tmpfs "$XDG_CACHE_HOME" && exec sh -c "$0"' "$1"`)
		if _, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, agents); err == nil || !strings.Contains(err.Error(), "is mounted noexec") {
			t.Error(err)
		}
	})
}
