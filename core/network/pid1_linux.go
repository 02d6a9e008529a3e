package network

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// first is the first process of a command's own namespace of processes. It starts the
// command and takes in what that leaves behind. When it ends, the kernel kills the rest.
//
// Its arguments are the offset of the clock, how many files the command has after the first
// three, and the command. Before those files it has the conversation.
func first() error {
	c, err := converse(os.NewFile(passed, "conversation"))
	if err != nil {
		return err
	}
	command, err := begin(os.Args[1], os.Args[2], os.Args[3:])
	if err != nil {
		return c.send(refusal(err))
	}
	descriptor, err := unix.PidfdOpen(command, 0)
	if err != nil {
		return c.send(refusal(os.NewSyscallError("pidfd_open", err)))
	}
	handle := os.NewFile(uintptr(descriptor), "process")
	if err := c.send(answer{}, handle); err != nil {
		return nil // whoever wanted it has gone
	}
	handle.Close()
	go obey(c, command)
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		if err == nil && pid == command {
			return c.send(answer{How: how(status)})
		}
		if err != nil && !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("wait4", err)
		}
	}
}

// obey sends the command the signals that it is to have, until the conversation ends.
func obey(c *conversation, command int) {
	for {
		var s syscall.Signal
		if _, err := c.receive(&s); err != nil {
			os.Exit(0)
		}
		_ = syscall.Kill(-command, s) // it may have ended by itself
	}
}

// begin starts the command, with the files of its own processes in /proc.
func begin(clock, files string, args []string) (pid int, err error) {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return 0, fmt.Errorf("keep mounts to the host: %w", err)
	}
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return 0, fmt.Errorf("mount /proc for the host: %w", err)
	}
	runtime.LockOSThread() // which the clock of what is started is of
	defer runtime.UnlockOSThread()
	if err := shiftClock(clock); err != nil {
		return 0, err
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	more, err := strconv.Atoi(files)
	if err != nil {
		return 0, err
	}
	for i := range more {
		cmd.ExtraFiles = append(cmd.ExtraFiles, os.NewFile(uintptr(passed+1+i), "passed"))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	closeAll(append(cmd.ExtraFiles, os.Stdin, os.Stdout, os.Stderr)) // who waits for their end waits for the command's
	return cmd.Process.Pid, nil
}

// shiftClock lets the monotonic clock of what this thread starts be ahead.
func shiftClock(by string) error {
	ahead, err := time.ParseDuration(by)
	if err != nil || ahead == 0 {
		return err
	}
	if err := unix.Unshare(unix.CLONE_NEWTIME); err != nil {
		return fmt.Errorf("make a time namespace: %w", err)
	}
	t := unix.NsecToTimespec(int64(ahead))
	offsets := fmt.Sprintf("monotonic %d %d\nboottime %d %d\n", t.Sec, t.Nsec, t.Sec, t.Nsec)
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/timens_offsets", unix.Gettid()), []byte(offsets), 0); err != nil {
		return fmt.Errorf("shift the monotonic clock by %v: %w", ahead, err)
	}
	return nil
}

// how says how a process has ended, as os.ProcessState does.
func how(s syscall.WaitStatus) string {
	if s.Signaled() {
		return "signal: " + s.Signal().String()
	}
	return fmt.Sprintf("exit status %d", s.ExitStatus())
}
