package ssh_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const (
	onTerminal    = "SSH_TEST_ON_TERMINAL"
	promptTimeout = 3 * time.Second
)

// The timeout that a case shortens to promptTimeout. It is the value of the variable onTerminal.
const (
	noTimeout    = "none"
	ownTimeout   = "benchctl"
	usersTimeout = "ssh"
)

// TestPromptOfAJumpHost runs itself on a terminal, where it logs in to n2 through n1. Both ask for
// the passphrase of the key.
func TestPromptOfAJumpHost(t *testing.T) {
	if os.Getenv(onTerminal) != "" {
		logInAndReadALine(t)
		return
	}
	server := sshtest.Servers(t, 2)[0]
	bin, _, _ := strings.Cut(server.Path, ":")
	out, err := exec.Command("ssh-keygen", "-p", "-a", "1", "-N", "open sesame", "-f", filepath.Join(bin, "..", "user")).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, c := range map[string]struct {
		timeout string
		user    func(*screen)
		want    string
	}{
		"slow answer": {ownTimeout, func(s *screen) {
			time.Sleep(promptTimeout + promptTimeout/4)
			s.enter("open sesame\n")
			s.await("Enter passphrase")
			s.enter("open sesame\n")
		}, "result: <nil>"},
		"interrupt":          {noTimeout, func(s *screen) { s.enter("open\x03") }, "result: context canceled"},
		"the user's timeout": {usersTimeout, func(s *screen) { s.enter("open") }, "result: host n2 cannot be reached"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.timeout != noTimeout {
				testenv.Quiet(t)
			}
			config := cheapKeyExchange + "BatchMode no\nHost n2\nProxyJump n1\n"
			if c.timeout == usersTimeout {
				config += fmt.Sprintln("ConnectTimeout", promptTimeout.Seconds())
			}
			prepend(t, server, "config", config)
			s := startOnTerminal(t, server.Path, c.timeout)
			s.await("Enter passphrase")
			c.user(s)
			s.await(c.want)
			modes, err := unix.IoctlGetTermios(int(s.tty.Fd()), unix.TCGETS)
			if err != nil || modes.Lflag&unix.ECHO == 0 {
				t.Errorf("the terminal does not echo: %v", err)
			}
			s.enter("next command\n")
			s.await(`read: "next command\n"`) // neither a prompt has taken it, nor is half a passphrase left
			if strings.Contains(s.shown, "open") {
				t.Errorf("the passphrase was shown: %q", s.shown)
			}
		})
	}
}

func logInAndReadALine(t *testing.T) {
	if os.Getenv(onTerminal) == ownTimeout {
		ssh.SetSilenceTimeout(t, promptTimeout)
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	_, err := ssh.Clean(ctx, ssh.Target{Destination: "n2"})
	fmt.Println("result:", err)
	line, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	fmt.Printf("read: %q\n", line)
}

// screen is the user's side of a pseudo-terminal.
type screen struct {
	t           *testing.T
	master, tty *os.File
	shown       string
	awaited     int // length of the output that has been matched
}

func startOnTerminal(t *testing.T, path, timeout string) *screen {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	must(err)
	s := &screen{t: t, master: os.NewFile(uintptr(fd), "terminal")}
	t.Cleanup(func() { s.master.Close() })
	must(s.master.SetDeadline(time.Now().Add(time.Minute)))
	must(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	must(err)
	s.tty, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	t.Cleanup(func() { s.tty.Close() })
	self, err := os.Executable()
	must(err)
	cmd := exec.CommandContext(t.Context(), self, "-test.run=^TestPromptOfAJumpHost$")
	cmd.Env = append(os.Environ(), onTerminal+"="+timeout, "PATH="+path, "SSH_ASKPASS_REQUIRE=never", "SSH_AUTH_SOCK=")
	cmd.Stdin = s.tty
	cmd.Stdout = s.tty
	cmd.Stderr = s.tty
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	must(cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	return s
}

func (s *screen) enter(text string) {
	s.t.Helper()
	_, err := s.master.WriteString(text)
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *screen) await(text string) {
	s.t.Helper()
	buffer := make([]byte, 4096)
	for !strings.Contains(s.shown[s.awaited:], text) {
		n, err := s.master.Read(buffer)
		if err != nil {
			s.t.Fatalf("%v; want %q in %q", err, text, s.shown)
		}
		s.shown += string(buffer[:n])
	}
	s.awaited += strings.Index(s.shown[s.awaited:], text) + len(text)
}
