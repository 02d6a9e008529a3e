package rawsocket

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/enginetest"
)

func dialRaw(t *testing.T, serve func(net.Conn)) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", enginetest.Listen(t, serve))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return Wrap(conn)
}

func TestRawSocketTransfersMoreThanTheKernelBuffers(t *testing.T) {
	sent := bytes.Repeat([]byte("0123456"), 3<<20)
	conn := dialRaw(t, func(c net.Conn) { _, _ = io.CopyN(c, c, int64(len(sent))) })
	written := make(chan error)
	go func() {
		_, err := conn.Write(sent)
		written <- err
	}()
	received, err := io.ReadAll(conn)
	if err := errors.Join(err, <-written); err != nil || !bytes.Equal(received, sent) {
		t.Errorf("received %d of %d bytes: %v", len(received), len(sent), err)
	}
}

func TestRawSocketReportsDeadlinesResetsAndClosing(t *testing.T) {
	conn := dialRaw(t, func(c net.Conn) {
		_, _ = c.Read(make([]byte, 1))
		_ = c.(*net.TCPConn).SetLinger(0)
	})
	read := func(want error) {
		t.Helper()
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, want) {
			t.Errorf("read: %v, want %v", err, want)
		}
	}
	_ = conn.SetReadDeadline(time.Now().Add(time.Millisecond))
	read(os.ErrDeadlineExceeded)
	_ = conn.SetReadDeadline(time.Time{})
	if _, err := conn.Write([]byte{0}); err != nil {
		t.Fatal(err)
	}
	read(syscall.ECONNRESET)
	conn.Close()
	read(net.ErrClosed)
}
