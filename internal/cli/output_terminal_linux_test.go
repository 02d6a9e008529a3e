package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// openTerminal opens a pseudo-terminal. Output written to `tty` can be read from `screen`.
func openTerminal(t *testing.T) (screen, tty *os.File) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("no pseudo-terminals here: " + err.Error())
	}
	t.Cleanup(func() { screen.Close() })
	if err := unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	if tty, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { tty.Close() })
	return screen, tty
}

func TestTheStatusFitsTheTerminal(t *testing.T) {
	screen, tty := openTerminal(t)
	c := cmdenv.NewConsole(cmdenv.NewText(tty))
	shown := func(columns uint16, status string) string {
		if err := unix.IoctlSetWinsize(int(screen.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: columns}); err != nil {
			t.Fatal(err)
		}
		c.Status("%s", status)
		buffer := make([]byte, 4096)
		n, err := screen.Read(buffer)
		if err != nil {
			t.Fatal(err)
		}
		line, ok := bytes.CutPrefix(buffer[:n], []byte("\r\x1b[K"))
		if !ok {
			t.Errorf("%q", buffer[:n])
		}
		return string(line)
	}
	for _, step := range []struct {
		columns      uint16
		status, want string
	}{
		{80, "run 1 of 2: etcd", "run 1 of 2: etcd"},
		{10, "run 1 of 2: etcd", "run 1 of…"},
		{20, "run 1 of 2: etcd", "run 1 of 2: etcd"},
		{10, "界界界界界界", "界界界界…"},
		{1, "run", ""},
		{0, "run", "run"}, // a terminal that reports no width
		{30, "a\x1b[2Jb\nc\rd", `a\x1b[2Jb c\rd`},
	} {
		if got := shown(step.columns, step.status); got != step.want {
			t.Errorf("%d columns: %q, want %q", step.columns, got, step.want)
		}
	}
	c.Clear()
	buffer := make([]byte, 4096)
	if n, err := screen.Read(buffer); err != nil || !regexp.MustCompile("^\r\x1b\\[K$").Match(buffer[:n]) {
		t.Errorf("%q, %v", buffer[:n], err)
	}
}

func TestTheBarPrecedesEveryStatusUntilItIsCleared(t *testing.T) {
	screen, tty := openTerminal(t)
	c := cmdenv.NewConsole(cmdenv.NewText(tty))
	expectShown := func(want string) {
		t.Helper()
		got := make([]byte, len(want))
		_, err := io.ReadFull(screen, got)
		if err != nil || string(got) != want {
			t.Fatalf("%q, %v, want %q", got, err, want)
		}
	}
	const erase = "\r\x1b[K"
	c.Animate(func(columns int) string { return fmt.Sprint(columns, " columns ") })
	expectShown(erase + "80 columns ")
	c.Status("writes")
	expectShown(erase + "80 columns writes")
	fmt.Fprint(c, "a line")
	expectShown(erase + "a line" + erase + "80 columns writes")
	c.Clear()
	c.Status("building")
	expectShown(erase + erase + "building")
}

// runOnTerminal is like [shell.run], with a small terminal as standard output.
func (s shell) runOnTerminal(t *testing.T, line string) (stdout, stderr string, code int, err error) {
	t.Helper()
	screen, tty := openTerminal(t)
	testenv.Must(t, unix.IoctlSetWinsize(int(screen.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: cmdenv.UsualWidth}))
	shown := make(chan []byte)
	go func() {
		text, _ := io.ReadAll(screen) // fails once the other end is closed
		shown <- text
	}()
	_, stderr, code, err = s.run(fmt.Sprintf("exec > %s; export COLUMNS= LINES=\n%s", tty.Name(), line))
	testenv.Must(t, tty.Close())
	return strings.ReplaceAll(string(<-shown), "\r\n", "\n"), stderr, code, err
}

func TestARemovalNeedsAYesFromATerminal(t *testing.T) {
	t.Parallel()
	s := historyShell(t)
	s.importPuts(t, 1, 1000)
	const remove = "benchctl archive remove experiment:1"
	s.expectExit(t, "echo y | "+remove, cmdenv.ExitUsage)
	screen, tty := openTerminal(t)
	for _, no := range []string{"\n", "n\n", "\x04"} {
		fmt.Fprint(screen, no)
		s.expectExit(t, remove+" < "+tty.Name(), cmdenv.ExitFailed)
	}
	fmt.Fprintln(screen, "y")
	expectMentions(t, s.must(t, remove+" < "+tty.Name()), "removed 1 experiment")
}

func TestAPruneAsksOnlyAtATerminal(t *testing.T) {
	t.Parallel()
	s := historyShell(t)
	file := filepath.Join(s.dir, "benchctl.db")
	testenv.Must(t, os.Rename(releaseArchive(t, "9202f77"), file))
	runs := plainRows(t, file, "select distinct run_id from chunks")
	screen, tty := openTerminal(t)
	atTerminal := " < " + tty.Name()
	pruned := 0
	for _, step := range []struct {
		typed, rest string
		code        int
		prunes      bool
	}{
		{"\n", atTerminal, cmdenv.ExitFailed, false},
		{"n\n", atTerminal, cmdenv.ExitFailed, false},
		{"\x04", atTerminal, cmdenv.ExitFailed, false},
		{"", " --dry-run" + atTerminal, cmdenv.ExitDone, false},
		{"", " --older-than 5000w" + atTerminal, cmdenv.ExitDone, false},
		{"y\n", atTerminal, cmdenv.ExitDone, true},
		{"", " --yes" + atTerminal, cmdenv.ExitDone, true},
		{"", " < /dev/null", cmdenv.ExitDone, true},
	} {
		fmt.Fprint(screen, step.typed)
		run := runs[pruned]
		_, stderr, code, err := s.run("benchctl archive prune run:" + run + step.rest)
		testenv.Must(t, err)
		if step.prunes {
			pruned++
		}
		left := len(plainRows(t, file, "select distinct run_id from chunks"))
		asked := strings.Contains(stderr, "[y/N]") && strings.Contains(stderr, "run "+run)
		if code != step.code || left != len(runs)-pruned || asked != (step.typed != "") {
			t.Errorf("%+v: exit code %d, and %d of %d runs have samples:\n%s", step, code, left, len(runs), stderr)
		}
	}
}
