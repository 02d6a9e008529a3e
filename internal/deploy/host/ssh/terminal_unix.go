//go:build !linux

package ssh

import "golang.org/x/sys/unix"

const getModes, flushAndSetModes = unix.TIOCGETA, unix.TIOCSETAF
