package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// hiding runs a test as nobody, in private namespaces whose /proc hides processes. The directory "all" shows them.
// A program that its user cannot read is not dumpable, which hides it as file capabilities would.
const hiding = `mount -t tmpfs -o mode=755 tmpfs "$PWD"; cd "$PWD"; install "$0" test; mkdir all
for program in sh sleep setsid; do install -m 111 "$(command -v $program)" $program; done
install -m 4755 "$(command -v setpriv)" setpriv
mount -t proc proc all; mount -t proc -o "hidepid=$1" proc /proc
HIDING=yes setpriv --reuid=65534 --regid=65534 --clear-groups ./test -test.run "^$2\$"`

// isHiding reports whether the test runs with hidepid. If not, it runs the test again in that way.
func isHiding(t *testing.T) bool {
	t.Helper()
	if os.Getenv("HIDING") != "" {
		return true
	}
	testenv.NeedRoot(t)
	self, _ := os.Executable()
	for _, level := range []string{"1", "2"} {
		cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", hiding, self, level, t.Name())
		cmd.Dir = t.TempDir()
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Errorf("hidepid=%s: %v\n%s", level, err, out)
		}
	}
	return false
}

// startServer runs a script, in which $0 is the script of a server. It returns once that server runs the given program.
func startServer(t *testing.T, script, program string) (r *Reaper, server int) {
	t.Helper()
	output, input, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	defer input.Close()
	cmd := exec.Command("sh", "-c", script, "echo $$; exec "+program+" 600")
	cmd.Stdout = input
	r, err = startBelowReaper(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	_, err = fmt.Fscan(output, &server)
	if err != nil {
		t.Fatal(err)
	}
	awaitState(t, server, "(sleep) S")
	return r, server
}

// awaitState waits until a process's stat file contains a text. With the empty text, it waits until the process is reaped.
func awaitState(t *testing.T, id int, want string) {
	t.Helper()
	dir := "/proc"
	if os.Getenv("HIDING") != "" {
		dir = "all"
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		stat, _ := os.ReadFile(fmt.Sprintf("%s/%d/stat", dir, id))
		if strings.Contains(string(stat), want) && (want != "" || len(stat) == 0) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("process %d has the state %q, want %q", id, stat, want)
		}
	}
}

func TestSignalsReachHiddenProcesses(t *testing.T) {
	if !isHiding(t) {
		return
	}
	kernel := parentOf
	self, _ := os.FindProcess(os.Getpid())
	_, tellsParents := kernel(entry{handle: self})
	for _, c := range []struct {
		name, script, program string
		needsParent           bool
	}{
		{"root", `eval "$0"`, "./sleep", false},
		{"behind a wrapper", `sh -c "$0" & wait`, "./sleep", false},
		{"daemon", `(setsid sh -c "$0" &); exec sleep 600`, "./sleep", false},
		{"child of a hidden root", `exec ./sh -c './sh -c "$0" & wait' "$0"`, "./sleep", false},
		{"visible daemon of a hidden root", `exec ./setsid --fork --wait sh -c "$0"`, "sleep", false},
		{"hidden daemon of a hidden root", `exec ./setsid --fork --wait ./sh -c "$0"`, "./sleep", true},
	} {
		for _, oldKernel := range []bool{true, false} {
			t.Run(fmt.Sprint(c.name, "/old kernel ", oldKernel), func(t *testing.T) {
				if oldKernel {
					parentOf = func(entry) (int, bool) { return 0, false }
					defer func() { parentOf = kernel }()
				}
				r, server := startServer(t, c.script, c.program)
				_, other := startServer(t, `eval "$0"`, "./sleep")
				err := r.Tree.Signal(syscall.SIGSTOP)
				var want error
				if c.needsParent && (oldKernel || !tellsParents) {
					want = ErrSurvived
				} else {
					awaitState(t, server, ") T")
				}
				if !errors.Is(err, want) {
					t.Errorf("pause: got %v, want %v", err, want)
				}
				r.Tree.Signal(syscall.SIGCONT)
				awaitState(t, server, ") S")
				err = r.Tree.Signal(syscall.SIGKILL)
				if err != nil {
					t.Errorf("kill: %v", err)
				}
				awaitState(t, server, "")
				awaitState(t, other, ") S")
			})
		}
	}
}

func TestAHiddenRootIsStoppedAndCleanedUp(t *testing.T) {
	if !isHiding(t) {
		return
	}
	r, _ := startServer(t, `eval "$0"`, "./sleep")
	r.Tree.Signal(syscall.SIGTERM)
	if how := r.AwaitRoot(); how != "signal: terminated" {
		t.Errorf("stop: %s", how)
	}
	r, server := startServer(t, `exec ./setsid --fork --wait ./sh -c "$0"`, "./sleep")
	err := r.Close()
	if err != nil {
		t.Errorf("close: %v", err)
	}
	awaitState(t, server, "")
}

func TestSignalsFailForAHiddenProcessOfAnotherUser(t *testing.T) {
	if !isHiding(t) {
		return
	}
	for _, script := range []string{`eval "$0"`, `sh -c "$0" & wait`, `exec ./sh -c './sh -c "$0" & wait' "$0"`} {
		r, _ := startServer(t, script, "./setpriv --reuid=1 sleep") // it ends with the namespace
		for _, s := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGKILL} {
			err := r.Tree.Signal(s)
			if !errors.Is(err, ErrSurvived) {
				t.Errorf("%s: %v: got %v", script, s, err)
			}
		}
	}
}

func TestAGuardKillsTheTreeOfAKilledReaper(t *testing.T) { testGuard(t, "sleep") }

func TestAGuardKillsHiddenProcesses(t *testing.T) {
	if isHiding(t) {
		testGuard(t, "./sleep")
	}
}

func testGuard(t *testing.T, program string) {
	const script = `(setsid sh -c 'setsid sh -c "$0" & wait' "$0" &); exec sleep 600`
	r, server := startServer(t, script, program)
	_, other := startServer(t, script, program)
	r.Tree.reaper.signal(syscall.SIGKILL)
	awaitState(t, server, "")
	awaitState(t, other, ") S")
}

func TestProcessIDsWrapAround(t *testing.T) {
	for ids, want := range map[idRange][]int{
		{first: 3, last: 3, limit: 6}: {3},
		{first: 2, last: 4, limit: 6}: {2, 3, 4},
		{first: 4, last: 2, limit: 6}: {4, 5, 1, 2},
	} {
		if got := slices.Collect(ids.all); !slices.Equal(got, want) {
			t.Errorf("%+v: got %v, want %v", ids, got, want)
		}
		for id := 1; id < ids.limit; id++ {
			if ids.contains(id) != slices.Contains(want, id) {
				t.Errorf("%+v: wrong about %d", ids, id)
			}
		}
	}
}
