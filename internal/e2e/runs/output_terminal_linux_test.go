package runs_test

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
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestTheStatusFitsTheTerminal(t *testing.T) {
	screen, tty := clitest.OpenTerminal(t)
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
	screen, tty := clitest.OpenTerminal(t)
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

func TestARemovalNeedsAYesFromATerminal(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	s.ImportPuts(t, 1, 1000)
	const remove = "benchctl archive remove experiment:1"
	s.ExpectExit(t, "echo y | "+remove, cmdenv.ExitUsage)
	screen, tty := clitest.OpenTerminal(t)
	for _, no := range []string{"\n", "n\n", "\x04"} {
		fmt.Fprint(screen, no)
		s.ExpectExit(t, remove+" < "+tty.Name(), cmdenv.ExitFailed)
	}
	fmt.Fprintln(screen, "y")
	clitest.ExpectMentions(t, s.Must(t, remove+" < "+tty.Name()), "removed 1 experiment")
}

func TestAPruneAsksOnlyAtATerminal(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	file := filepath.Join(s.Dir, "benchctl.db")
	testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "9202f77"), file))
	runs := clitest.PlainRows(t, file, "select distinct run_id from chunks")
	screen, tty := clitest.OpenTerminal(t)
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
		_, stderr, code, err := s.Run("benchctl archive prune run:" + run + step.rest)
		testenv.Must(t, err)
		if step.prunes {
			pruned++
		}
		left := len(clitest.PlainRows(t, file, "select distinct run_id from chunks"))
		asked := strings.Contains(stderr, "[y/N]") && strings.Contains(stderr, "run "+run)
		if code != step.code || left != len(runs)-pruned || asked != (step.typed != "") {
			t.Errorf("%+v: exit code %d, and %d of %d runs have samples:\n%s", step, code, left, len(runs), stderr)
		}
	}
}
