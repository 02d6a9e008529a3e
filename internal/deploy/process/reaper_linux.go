package process

import (
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// endingSignals end neither a reaper nor its guard, which must outlive the tree.
var endingSignals = []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM}

// init lets every program that can start a tree serve as its reaper and guard, without a call in its main function.
func init() {
	switch {
	case slices.Equal(os.Args, guardArgs):
		catchEndingSignals()
		err := becomeGuard()
		fmt.Fprintln(os.Stderr, "start the guard of a node:", err)
		syscall.Exit(1)
	case slices.Equal(os.Args, reaperArgs):
		catchEndingSignals()
		reap()
		_, _ = syscall.Write(lifelineDescriptor, []byte("0\n")) // the guard may have been killed
		syscall.Exit(0)                                         // os.Exit would wait a second for the race detector
	}
}

func catchEndingSignals() {
	for _, s := range endingSignals {
		if !signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s) // the root would inherit signal.Ignore
		}
	}
}

// reap serves requests until stdin is closed, and returns once no process is left.
func reap() {
	requests := make(chan request)
	go func() {
		readRequests(requests)
		killAbandoned(newTree(0, os.Getpid()))
	}()
	reports := gob.NewEncoder(os.NewFile(reportDescriptor, "reports"))
	for r := range requests {
		r.serve(reports)
	}
}

// readRequests returns once the parent has closed stdin or died.
func readRequests(requests chan<- request) {
	defer close(requests)
	decoder := gob.NewDecoder(os.Stdin)
	for {
		var r request
		err := decoder.Decode(&r)
		if err != nil {
			return
		}
		requests <- r
	}
}

// serve starts the root and reaps its tree.
func (r request) serve(reports *gob.Encoder) {
	root, err := r.start()
	if err != nil {
		errno := syscall.EINVAL // exec rejects a NUL byte in the environment without a number
		errors.As(err, &errno)
		_ = reports.Encode(report{Errno: errno})
		return
	}
	_ = reports.Encode(report{Root: root, Reaper: os.Getpid()}) // the parent may have been killed
	for {
		var status syscall.WaitStatus
		id, err := syscall.Wait4(-1, &status, syscall.WALL, nil)
		if errors.Is(err, syscall.ECHILD) {
			_ = reports.Encode(report{})
			return
		}
		if id == root {
			_ = reports.Encode(report{Status: status})
		}
	}
}

// start starts the root. Initialization runs on the main thread, so Pdeathsig fires only if the reaper dies.
func (r request) start() (root int, err error) {
	for i := range r.ExtraFiles {
		syscall.CloseOnExec(reportDescriptor + i)
	}
	err = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
	if err != nil {
		return 0, err
	}
	cmd := exec.Cmd{Path: r.Path, Args: r.Args, Env: r.Env, Dir: r.Dir, Stdout: os.Stdout, Stderr: os.Stderr}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if r.Log != "" {
		log, err := os.OpenFile(r.Log, os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			return 0, err
		}
		defer log.Close()
		cmd.Stdout, cmd.Stderr = log, log
	}
	err = cmd.Start()
	if err != nil {
		return 0, err
	}
	root = cmd.Process.Pid
	return root, cmd.Process.Release()
}

// killAbandoned kills the tree until reap returns.
func killAbandoned(t *Tree) {
	deadline := time.Now().Add(exitWithin)
	for t.Signal(syscall.SIGKILL) == nil && time.Now().Before(deadline) {
		time.Sleep(time.Millisecond)
	}
	syscall.Exit(1)
}
