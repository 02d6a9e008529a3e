package ssh

import (
	"syscall"

	"golang.org/x/sys/unix"
)

const terminalPath = "/dev/tty"

// terminal is the controlling terminal, on which ssh prompts. Its methods accept nil.
type terminal struct {
	fd    int
	modes *unix.Termios // nil unless they were saved
}

func openTerminal() *terminal {
	fd, err := unix.Open(terminalPath, unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	return &terminal{fd: fd}
}

// inForeground is false for a background job, which would be stopped if it changed the terminal.
func (t *terminal) inForeground() bool {
	if t == nil {
		return false
	}
	group, err := unix.IoctlGetInt(t.fd, unix.TIOCGPGRP)
	return err == nil && group == syscall.Getpgrp()
}

func (t *terminal) save() {
	if !t.inForeground() {
		return
	}
	modes, err := unix.IoctlGetTermios(t.fd, getModes)
	if err == nil {
		t.modes = modes
	}
}

// restore restores the saved modes. It also discards unread input, because the shell would echo half a passphrase.
func (t *terminal) restore() {
	if t.inForeground() && t.modes != nil {
		_ = unix.IoctlSetTermios(t.fd, flushAndSetModes, t.modes) // it fails only if the terminal is gone
	}
}

func (t *terminal) close() {
	if t != nil {
		_ = unix.Close(t.fd) // nothing was written
	}
}
