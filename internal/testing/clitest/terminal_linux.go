package clitest

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// OpenTerminal opens a pseudo-terminal. Output written to `tty` can be read from `screen`.
func OpenTerminal(t *testing.T) (screen, tty *os.File) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("no pseudo-terminals here: " + err.Error())
	}
	t.Cleanup(func() { _ = screen.Close() })
	testenv.Must(t, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	testenv.Must(t, err)
	if tty, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tty.Close() })
	return screen, tty
}

// RunOnTerminal is like [Shell.Run], with a small terminal as standard output.
func (s Shell) RunOnTerminal(t *testing.T, line string) (stdout, stderr string, code int, err error) {
	t.Helper()
	screen, tty := OpenTerminal(t)
	testenv.Must(t, unix.IoctlSetWinsize(int(screen.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: cmdenv.UsualWidth}))
	shown := make(chan []byte)
	go func() {
		text, _ := io.ReadAll(screen) // fails once the other end is closed
		shown <- text
	}()
	_, stderr, code, err = s.Run(fmt.Sprintf("exec > %s; export COLUMNS= LINES=\n%s", tty.Name(), line))
	testenv.Must(t, tty.Close())
	return strings.ReplaceAll(string(<-shown), "\r\n", "\n"), stderr, code, err
}
