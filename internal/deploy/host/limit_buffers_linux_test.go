package host

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// connectOnLoopback returns both ends of a new connection.
func connectOnLoopback(t *testing.T) (client, server *os.File) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	fileOf := func(conn net.Conn, err error) *os.File {
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		file, err := conn.(*net.TCPConn).File()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = file.Close() })
		return file
	}
	client = fileOf(net.Dial("tcp", listener.Addr().String()))
	return client, fileOf(listener.Accept())
}

func socketOption(t *testing.T, socket *os.File, option int) int {
	t.Helper()
	value, err := unix.GetsockoptInt(int(socket.Fd()), unix.SOL_SOCKET, option)
	if err != nil {
		t.Fatal(err)
	}
	return value
}

func TestOnlyOwnConnectionsToAStoppedProcessAreLimited(t *testing.T) {
	toStopped, stopped := connectOnLoopback(t)
	chosen, stoppedForChosen := connectOnLoopback(t)
	toOther, other := connectOnLoopback(t)
	foreign, stoppedForForeign := connectOnLoopback(t)
	err := unix.SetsockoptInt(int(chosen.Fd()), unix.SOL_SOCKET, unix.SO_SNDBUF, 100_000)
	if err != nil {
		t.Fatal(err)
	}
	if _, large := largeConnection(int(toStopped.Fd())); !large {
		testenv.Skip(t, testenv.Root, "this loopback has a small MTU")
	}
	startHolding(t, toStopped, chosen, toOther, other)
	release, err := startHolding(t, stopped, stoppedForChosen, stoppedForForeign).LimitBuffers()
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.ENOPROTOOPT) {
		testenv.Skip(t, testenv.Root, err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := socketOption(t, toStopped, unix.SO_SNDBUF); got != EthernetSendBuffer {
		t.Errorf("the send buffer has %d bytes, want %d", got, EthernetSendBuffer)
	}
	if socketOption(t, stopped, unix.SO_BUF_LOCK) != unix.SOCK_RCVBUF_LOCK {
		t.Error("the receive buffer of the stopped process can still grow")
	}
	for name, socket := range map[string]*os.File{"to another process": toOther, "that no child holds": foreign} {
		if socketOption(t, socket, unix.SO_BUF_LOCK) != 0 {
			t.Errorf("a connection %s is limited", name)
		}
	}
	release()
	if socketOption(t, toStopped, unix.SO_BUF_LOCK)+socketOption(t, stopped, unix.SO_BUF_LOCK) != 0 {
		t.Error("a buffer is still limited after the release")
	}
	if socketOption(t, chosen, unix.SO_SNDBUF) != 200_000 || socketOption(t, chosen, unix.SO_BUF_LOCK) == 0 {
		t.Error("a buffer that the program chose has changed")
	}
}
