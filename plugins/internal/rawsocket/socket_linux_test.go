package rawsocket

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/enginetest"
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
		_, err := conn.Read(make([]byte, 1))
		if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "read" || !errors.Is(err, want) {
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

func TestRawSocketDoesNotAllocate(t *testing.T) {
	conn := dialRaw(t, func(c net.Conn) { _, _ = io.Copy(c, c) })
	b := []byte{0}
	if n := testing.AllocsPerRun(100, func() {
		if _, err := conn.Write(b); err != nil {
			t.Fatal(err)
		}
		if _, err := conn.Read(b); err != nil {
			t.Fatal(err)
		}
	}); n != 0 {
		t.Errorf("%v allocations per round trip", n)
	}
}

func TestDialPutsTLSOnTopOfTheRawSocket(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	conn, err := Dial(t.Context(), server.Listener.Addr().String(), time.Minute, &tls.Config{RootCAs: roots})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, raw := conn.(*tls.Conn).NetConn().(*rawSocket); !raw {
		t.Error("the socket is not wrapped")
	}
	_, err = Dial(t.Context(), server.Listener.Addr().String(), time.Minute, &tls.Config{RootCAs: x509.NewCertPool()})
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); !ok {
		t.Errorf("with an unknown CA: %v", err)
	}
}
