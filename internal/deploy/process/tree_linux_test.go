package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

func startSleeper(t *testing.T) int {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sleep", "600")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() })
	return cmd.Process.Pid
}

// The stranger has the ID of a former member, and leads a group with the ID of the reaped root.
func TestReusedIDsAreNotSignalled(t *testing.T) {
	stranger, _ := readProcess(startSleeper(t))
	former := stranger
	former.started--
	if err := former.signal(syscall.SIGKILL); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("signal a former process: %v", err)
	}
	for _, tree := range []*Tree{{reaped: true}, {reaper: former}} {
		tree.root = former.id
		tree.visible = true
		tree.members = map[int]entry{former.id: former}
		if err := tree.Signal(syscall.SIGKILL); err != nil || len(tree.Find()) > 0 || stranger.exited() {
			t.Errorf("%v; members %v; the stranger's states are %q", err, tree.Find(), stranger.threadStates())
		}
	}
}

func TestAReaperChangesNothingForItsRoot(t *testing.T) {
	for name, args := range map[string][]string{
		"success":            {"true"},
		"failure":            {"sh", "-c", "exit 3"},
		"signal":             {"sh", "-c", "kill $$"},
		"not on the path":    {"benchctl-absent"},
		"missing":            {"/benchctl-absent"},
		"not executable":     {"/dev/null"},
		"arguments":          {"echo", "\xff", ""},
		"environment":        {"env"},
		"descriptors":        {"sh", "-c", "cat; echo /proc/self/fd/[0-9]"},
		"signals and limits": {"grep", "-hE", "^(SigIgn|SigBlk|Max)", "/proc/self/status", "/proc/self/limits"},
	} {
		t.Run(name, func(t *testing.T) {
			command := func(output *strings.Builder) *exec.Cmd {
				cmd := exec.Command(args[0], args[1:]...)
				cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
				cmd.Stdout = output
				return cmd
			}
			var got, want strings.Builder
			direct := command(&want)
			directErr := direct.Run()
			r, err := startBelowReaper(command(&got), os.Stdin)
			if err != nil {
				if err.Error() != fmt.Sprint(directErr) {
					t.Errorf("got %v, want %v", err, directErr)
				}
				return
			}
			how := r.AwaitRoot()
			err = r.Close()
			if err != nil || how != direct.ProcessState.String() || got.String() != want.String() {
				t.Errorf("got %s, %q, %v; want %v, %q", how, &got, err, direct.ProcessState, &want)
			}
		})
	}
}

func TestOnlyAKilledReaperCannotVouchForItsTree(t *testing.T) {
	for s, want := range map[syscall.Signal]error{syscall.SIGTERM: nil, syscall.SIGHUP: nil, syscall.SIGKILL: ErrSurvived} {
		r, err := startBelowReaper(exec.Command("sleep", "600"))
		if err != nil {
			t.Fatal(err)
		}
		r.Tree.reaper.signal(s)
		if s != syscall.SIGKILL {
			r.guard.Process.Signal(s)
		}
		err = r.Close()
		if how := r.AwaitRoot(); !errors.Is(err, want) || how != "signal: killed" {
			t.Errorf("%v: %s, %v", s, how, err)
		}
	}
}

func startBelowReaper(root *exec.Cmd, held ...*os.File) (*Reaper, error) {
	r, err := NewReaper(root.Stdout, root.Stderr, held...)
	if err != nil {
		return nil, err
	}
	return r, r.Start(root, "")
}
