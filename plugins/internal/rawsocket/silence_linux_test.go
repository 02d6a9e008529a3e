package rawsocket

import (
	"errors"
	"net"
	"runtime"
	"syscall"
	"testing"
	"time"
)

// connectedPair returns both ends of a connection. The server sends with the highest hop limit.
func connectedPair(t *testing.T, ip net.IP) (client net.Conn, server *net.TCPConn) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: ip})
	if err != nil && ip.To4() == nil {
		t.Skip("no IPv6:", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err = Dial(t.Context(), listener.Addr().String(), 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	server, err = listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	err = control(server, func(fd int) error {
		if ip.To4() == nil {
			return syscall.SetsockoptInt(fd, syscall.IPPROTO_IPV6, syscall.IPV6_UNICAST_HOPS, 255)
		}
		return syscall.SetsockoptInt(fd, syscall.IPPROTO_IP, syscall.IP_TTL, 255)
	})
	if err != nil {
		t.Fatal(err)
	}
	return client, server
}

// silencedPair returns the server's end of a connection whose client is silenced.
func silencedPair(t *testing.T, ip net.IP) (server *net.TCPConn, disconnect func()) {
	client, server := connectedPair(t, ip)
	var silenced Silenced
	silenced.Add(client)
	silenced.Add(client) // it is closed by now
	disconnect, err := silenced.Result(nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(disconnect)
	_, err = client.Write([]byte("farewell"))
	if !errors.Is(err, net.ErrClosed) {
		t.Errorf("a write returned %v", err)
	}
	return server, disconnect
}

// forEachFamily runs a test for IPv4 and IPv6. Root's sockets get a filter, so it also runs on a thread of another user.
func forEachFamily(t *testing.T, test func(*testing.T, net.IP)) {
	t.Parallel()
	for _, ip := range []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback} {
		t.Run(ip.String(), func(t *testing.T) {
			t.Parallel()
			test(t, ip)
		})
		if syscall.Geteuid() != 0 {
			continue
		}
		t.Run(ip.String()+" without privileges", func(t *testing.T) {
			t.Parallel()
			runtime.LockOSThread() // the thread ends with the test
			const nobody = 65534
			if _, _, errno := syscall.RawSyscall(syscall.SYS_SETUID, nobody, 0, 0); errno != 0 {
				t.Skip("cannot become another user:", errno)
			}
			test(t, ip)
		})
	}
}

func TestASilencedConnectionEndsOnlyWhenTCPGivesUp(t *testing.T) {
	forEachFamily(t, func(t *testing.T, ip net.IP) {
		server, _ := silencedPair(t, ip)
		err := errors.Join(
			server.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 1}),
			server.SetDeadline(time.Now().Add(time.Minute)),
		)
		if err != nil {
			t.Fatal(err)
		}
		_, err = server.Read(make([]byte, 1))
		if !errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("the server read %v, want unanswered keep-alives", err)
		}
	})
}

func TestDisconnectEndsASilencedConnection(t *testing.T) {
	forEachFamily(t, func(t *testing.T, ip net.IP) {
		server, disconnect := silencedPair(t, ip)
		disconnect()
		err := server.SetDeadline(time.Now().Add(10 * time.Second))
		if err != nil {
			t.Fatal(err)
		}
		_, err = server.Read(make([]byte, 1))
		if !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("the server read %v, want a reset", err)
		}
	})
}
