package revision

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// repositoryVariables would point git at another repository. Git sets some of them for hooks and aliases.
var repositoryVariables = []string{
	"GIT_ALTERNATE_OBJECT_DIRECTORIES", "GIT_COMMON_DIR", "GIT_CONFIG", "GIT_DIR", "GIT_GRAFT_FILE",
	"GIT_IMPLICIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_INTERNAL_SUPER_PREFIX", "GIT_NAMESPACE", "GIT_OBJECT_DIRECTORY",
	"GIT_PREFIX", "GIT_QUARANTINE_PATH", "GIT_REPLACE_REF_BASE", "GIT_SHALLOW_FILE", "GIT_WORK_TREE",
}

// command returns a command whose whole process group is killed when ctx ends. The command gets
// its own session: in a background group of the terminal, a password prompt would stop it forever.
func command(ctx context.Context, dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(repositoryVariables, name)
	})
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// gitSettings keep git from running the user's hooks and from starting background processes.
var gitSettings = []string{
	"-c", "core.hooksPath=" + os.DevNull, "-c", "core.fsmonitor=", "-c", "gc.auto=0", "-c", "maintenance.auto=false",
}

// git runs git commands in one directory.
type git struct {
	dir         string
	readOnly    bool // a partial clone must not fetch missing objects
	localClones bool // submodules may be cloned from local paths
}

// run returns the output of a git command without the final newline.
func (g git) run(ctx context.Context, args ...string) (string, error) {
	return g.runWithInput(ctx, "", args...)
}

func (g git) runWithInput(ctx context.Context, input string, args ...string) (string, error) {
	settings := gitSettings
	if g.localClones {
		settings = slices.Concat(settings, []string{"-c", "protocol.file.allow=always"})
	}
	cmd := command(ctx, g.dir, "git", slices.Concat(settings, args)...)
	cmd.Env = append(cmd.Env, "GIT_NO_REPLACE_OBJECTS=1", "GIT_TERMINAL_PROMPT=0")
	if g.readOnly {
		cmd.Env = append(cmd.Env, "GIT_NO_LAZY_FETCH=1")
	}
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.Output()
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		return "", fmt.Errorf("git %s: %s (%w)", args[0], oneLine(string(exit.Stderr)), err)
	} else if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}

// exitedWith reports whether err says that a program exited with this code.
func exitedWith(err error, code int) bool {
	exit, ok := errors.AsType[*exec.ExitError](err)
	return ok && exit.ExitCode() == code
}

// supervisor runs the build command $1 next to a watchdog. If benchctl is killed, the watchdog
// reads EOF from descriptor 3 and kills the process group. The watchdog also keeps the group's ID
// from being reused before benchctl kills the group.
const supervisor = `{ read -r _ <&3; kill -9 0; } &
exec /bin/sh -c -- "$1" 3<&-`

// runBuild runs a shell command in dir, and then kills every process that remains in its group.
// The processes inherit `lock`, so no other bisection takes the work tree while one of them is alive.
// The error is an *exec.ExitError if the command ran and failed.
func runBuild(ctx context.Context, dir, script string, log, lock *os.File) error {
	watched, alive, err := os.Pipe()
	if err != nil {
		return err
	}
	defer watched.Close()
	defer alive.Close()
	cmd := command(ctx, dir, "/bin/sh", "-c", supervisor, "sh", script)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.ExtraFiles = []*os.File{watched, lock}
	if err := cmd.Start(); err != nil {
		return prereq.Shell(err)
	}
	err = cmd.Wait()
	_ = cmd.Cancel() // fails only if the group is already empty
	return err
}
