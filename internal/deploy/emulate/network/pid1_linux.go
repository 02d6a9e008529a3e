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

// runInit runs as PID 1 of a command's PID namespace. It starts the command and reaps
// orphans. When it exits, the kernel kills all other processes in the namespace.
//
// Its arguments are the clock offset, the number of extra files for the command, and the
// command line. Descriptor 3 is the conversation, and the extra files follow.
func runInit() error {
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
		return nil // the caller has gone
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

// obey forwards signals to the command, and exits when the caller closes the connection c.
func obey(c *conversation, command int) {
	for {
		var s syscall.Signal
		if _, err := c.receive(&s); err != nil {
			os.Exit(0)
		}
		_ = syscall.Kill(-command, s) // the command may have exited already
	}
}

// begin mounts /proc for the new PID namespace and starts the command.
func begin(clock, files string, args []string) (pid int, err error) {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return 0, fmt.Errorf("make the host's mounts private: %w", err)
	}
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return 0, fmt.Errorf("mount /proc for the host: %w", err)
	}
	runtime.LockOSThread() // the time namespace applies to this thread's children
	defer runtime.UnlockOSThread()
	if err := shiftClock(clock); err != nil {
		return 0, err
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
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
	closeAll(append(cmd.ExtraFiles, os.Stdin, os.Stdout, os.Stderr)) // so that readers get EOF when the command closes them
	return cmd.Process.Pid, nil
}

// shiftClock offsets the monotonic clock of the processes that this thread starts.
func shiftClock(by string) error {
	ahead, err := time.ParseDuration(by)
	if err != nil || ahead == 0 {
		return err
	}
	if err := unix.Unshare(unix.CLONE_NEWTIME); err != nil {
		return fmt.Errorf("create a time namespace: %w", err)
	}
	t := unix.NsecToTimespec(int64(ahead))
	offsets := fmt.Sprintf("monotonic %d %d\nboottime %d %d\n", t.Sec, t.Nsec, t.Sec, t.Nsec)
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/timens_offsets", unix.Gettid()), []byte(offsets), 0); err != nil {
		return fmt.Errorf("shift the monotonic clock by %v: %w", ahead, err)
	}
	return nil
}

// how formats an exit status like os.ProcessState.
func how(s syscall.WaitStatus) string {
	if s.Signaled() {
		return "signal: " + s.Signal().String()
	}
	return fmt.Sprintf("exit status %d", s.ExitStatus())
}
