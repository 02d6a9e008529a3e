package agent

import (
	"errors"
	"os"
	"syscall"
)

// stdio is the standard input and output of this process as a stream.
type stdio struct{ in, out *os.File }

// newStdio makes stdin and stdout non-blocking, so that Close interrupts pending reads and
// writes.
func newStdio() (stdio, error) {
	for fd := range 2 {
		if err := syscall.SetNonblock(fd, true); err != nil {
			return stdio{}, os.NewSyscallError("fcntl", err)
		}
	}
	return stdio{os.NewFile(0, "standard input"), os.NewFile(1, "standard output")}, nil
}

func (s stdio) Read(p []byte) (int, error)  { return s.in.Read(p) }
func (s stdio) Write(p []byte) (int, error) { return s.out.Write(p) }
func (s stdio) Close() error                { return errors.Join(s.in.Close(), s.out.Close()) }
