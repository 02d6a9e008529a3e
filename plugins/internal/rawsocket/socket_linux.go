package rawsocket

import (
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"
)

// rawSocket reads and writes without telling the Go scheduler about the system call. That
// is safe because the socket never blocks. An ordinary system call wakes the runtime's
// monitor thread if the process was idle, and a load generator is idle between any two
// responses. Waiting and deadlines still go through the network poller.
type rawSocket struct {
	net.Conn
	raw syscall.RawConn
}

// Wrap returns conn as a rawSocket, or unchanged if it has no file descriptor.
func Wrap(conn net.Conn) net.Conn {
	if c, ok := conn.(syscall.Conn); ok {
		if raw, err := c.SyscallConn(); err == nil {
			return &rawSocket{conn, raw}
		}
	}
	return conn
}

func (s *rawSocket) Read(b []byte) (n int, err error) {
	if len(b) == 0 {
		return 0, nil
	}
	var errno syscall.Errno
	err = s.raw.Read(func(fd uintptr) bool {
		n, errno = transfer(syscall.SYS_READ, fd, b)
		return errno != syscall.EAGAIN
	})
	if n == 0 && err == nil && errno == 0 {
		return 0, io.EOF
	}
	return n, s.failure("read", err, errno)
}

func (s *rawSocket) Write(b []byte) (n int, err error) {
	var errno syscall.Errno
	err = s.raw.Write(func(fd uintptr) bool {
		for errno = 0; n < len(b) && errno == 0; {
			var written int
			written, errno = transfer(syscall.SYS_WRITE, fd, b[n:])
			n += written
		}
		return errno != syscall.EAGAIN
	})
	return n, s.failure("write", err, errno)
}

// failure returns the poller's error if there is one. Otherwise it returns the system
// call's error, wrapped as package net would wrap it.
func (s *rawSocket) failure(op string, err error, errno syscall.Errno) error {
	if err != nil || errno == 0 {
		return err
	}
	local := s.LocalAddr()
	return &net.OpError{Op: op, Net: local.Network(), Source: local, Addr: s.RemoteAddr(), Err: os.NewSyscallError(op, errno)}
}

// transfer calls read(2) or write(2) with a buffer that is not empty.
func transfer(call, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}
