package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Main executes the command line and exits.
func Main() { os.Exit(RunProcess(os.Stdout, os.Stderr)) }

// RunProcess sets up the process, executes its command line and returns the exit code.
func RunProcess(stdout, stderr io.Writer) int {
	absoluteTemporary()
	signals := shutdownSignals()
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	go func() {
		<-ctx.Done()
		again := make(chan os.Signal, 1)
		signal.Notify(again, signals...)
		stop()
		abort(again)
	}()
	// Make a closed pipe a write error instead of a signal that kills the experiment.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	return Run(ctx, cmdenv.Environment{
		Args:   os.Args[1:],
		Stdout: stdout,
		Stderr: stderr,
		Getenv: os.Getenv,
	})
}

// abort waits for a second Ctrl-C, and then lets it kill the process.
func abort(again chan os.Signal) {
	received := <-again
	signal.Stop(again) // a third Ctrl-C works even if standard error blocks
	c := runcmd.KeysOnCluster.Load()
	if c != nil {
		fmt.Fprintln(c, "benchctl: aborted: keys may remain on the existing cluster; `benchctl clean --remove` removes them")
	}
	_ = syscall.Kill(os.Getpid(), received.(syscall.Signal)) // a process may always signal itself
}

// absoluteTemporary makes $TMPDIR absolute, because the plugins and servers that inherit
// it have other working directories.
func absoluteTemporary() {
	if dir := os.Getenv("TMPDIR"); dir != "" {
		if abs, err := filepath.Abs(dir); err == nil {
			_ = os.Setenv("TMPDIR", abs)
		}
	}
}

// shutdownSignals returns the signals that shut benchctl down gracefully. A signal that the parent
// process ignored, as nohup does, stays ignored.
func shutdownSignals() []os.Signal {
	return slices.DeleteFunc([]os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}, signal.Ignored)
}

// Run executes the command line and returns the exit code.
func Run(ctx context.Context, env cmdenv.Environment) int {
	secret.Input.Args(env.Args) // errors and logs may repeat any argument
	secret.Input.Environment(os.Environ())
	root, a := NewRoot(env)
	root.SetArgs(archivecmd.ProtectQuery(root, a.Args))
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	err := cmdenv.CheckWords(root, env.Args)
	if err == nil {
		err = root.ExecuteContext(ctx)
	}
	if err == nil {
		err = a.Printed()
	}
	tables.WriteNotes(a.Stderr, "·", a.OwnFiles.Notes())
	if blocked := a.OwnFiles.Failure(); blocked != nil {
		err = errors.Join(err, blocked)
	}
	if err != nil {
		message := cmdenv.Hinted(err)
		if ctx.Err() != nil {
			message = strings.ReplaceAll(message, context.Canceled.Error(), "interrupted")
		}
		fmt.Fprintln(a.Stderr, "benchctl:", message)
	}
	return cmdenv.ExitCode(ctx, err)
}
