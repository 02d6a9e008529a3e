package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"

	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/secret"
)

func main() { os.Exit(runProcess(os.Stdout, os.Stderr)) }

// runProcess sets up the process, executes its command line and returns the exit code.
func runProcess(stdout, stderr io.Writer) int {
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
	return run(ctx, environment{
		args:   os.Args[1:],
		stdout: stdout,
		stderr: stderr,
		getenv: os.Getenv,
	})
}

// keysOnCluster holds the console of an experiment while it executes on an existing cluster.
var keysOnCluster atomic.Pointer[console]

// abort waits for a second Ctrl-C, and then lets it kill the process.
func abort(again chan os.Signal) {
	received := <-again
	signal.Stop(again) // a third Ctrl-C works even if standard error blocks
	c := keysOnCluster.Load()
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

// environment holds the process's arguments, output streams and environment variables.
type environment struct {
	args           []string
	stdout, stderr io.Writer
	getenv         func(string) string
}

// run executes the command line and returns the exit code.
func run(ctx context.Context, env environment) int {
	secret.Input.Args(env.args) // errors and logs may repeat any argument
	secret.Input.Environment(os.Environ())
	root, a := newRoot(env)
	root.SetArgs(protectQuery(root, a.args))
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	err := checkWords(root, env.args)
	if err == nil {
		err = root.ExecuteContext(ctx)
	}
	if err == nil {
		err = a.printed()
	}
	report.Notes(a.stderr, "·", a.ownFiles.notes())
	if blocked := a.ownFiles.failure(); blocked != nil {
		err = errors.Join(err, blocked)
	}
	if err != nil {
		fmt.Fprintln(a.stderr, "benchctl:", hinted(err))
	}
	return exitCode(ctx, err)
}
