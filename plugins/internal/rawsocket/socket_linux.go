package rawsocket

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// rawSocket reads and writes without telling the Go scheduler about the system call. That
// is safe because the socket never blocks. An ordinary system call wakes the runtime's
// monitor thread if the process was idle, and a load generator is idle between any two
// responses. Waiting and deadlines still go through the network poller.
type rawSocket struct {
	net.Conn
	raw         syscall.RawConn
	read, write call
}

// call holds the arguments and results of the Read or Write in progress. A closure for each
// of them would allocate.
type call struct {
	sync.Mutex
	try   func(fd uintptr) (done bool)
	b     []byte
	n     int
	errno syscall.Errno
}

// Wrap returns conn as a rawSocket, or unchanged if it has no file descriptor. The result
// has only the methods of net.Conn, so it cannot be half-closed.
func Wrap(conn net.Conn) net.Conn {
	c, ok := conn.(syscall.Conn)
	if !ok {
		return conn
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return conn
	}
	s := &rawSocket{Conn: conn, raw: raw}
	s.read.try, s.write.try = s.read.tryRead, s.write.tryWrite
	return s
}

func (s *rawSocket) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	c := &s.read
	c.Lock()
	defer c.Unlock()
	c.b = b
	c.n = 0
	c.errno = 0
	err := s.raw.Read(c.try)
	c.b = nil
	if c.n == 0 && err == nil && c.errno == 0 {
		return 0, io.EOF
	}
	return c.n, s.failure("read", err, c.errno)
}

func (c *call) tryRead(fd uintptr) bool {
	c.n, c.errno = transfer(syscall.SYS_READ, fd, c.b)
	return c.errno != syscall.EAGAIN
}

func (s *rawSocket) Write(b []byte) (int, error) {
	c := &s.write
	c.Lock()
	defer c.Unlock()
	c.b = b
	c.n = 0
	c.errno = 0
	err := s.raw.Write(c.try)
	c.b = nil
	return c.n, s.failure("write", err, c.errno)
}

func (c *call) tryWrite(fd uintptr) bool {
	for c.errno = 0; c.n < len(c.b) && c.errno == 0; {
		var written int
		written, c.errno = transfer(syscall.SYS_WRITE, fd, c.b[c.n:])
		c.n += written
	}
	return c.errno != syscall.EAGAIN
}

// failure returns the poller's error if there is one, and otherwise the system call's. Both
// are wrapped as in package net, because clients inspect the Op of a net.OpError.
func (s *rawSocket) failure(op string, err error, errno syscall.Errno) error {
	if err == nil && errno == 0 {
		return nil
	}
	if err == nil {
		err = os.NewSyscallError(op, errno)
	} else if polled, ok := errors.AsType[*net.OpError](err); ok {
		err = polled.Err
	}
	local := s.LocalAddr()
	return &net.OpError{Op: op, Net: local.Network(), Source: local, Addr: s.RemoteAddr(), Err: err}
}

// transfer calls read(2) or write(2) with a buffer that is not empty.
func transfer(trap, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}
