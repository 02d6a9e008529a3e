package rawsocket

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"
)

// silencedPair returns the server's end of a connection whose client is silenced.
func silencedPair(t *testing.T) (server *net.TCPConn, disconnect func()) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := Dial(t.Context(), listener.Addr().String(), 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	server, err = listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	var silenced Silenced
	silenced.Add(client)
	silenced.Add(client) // it is closed by now
	disconnect, err = silenced.Result(nil)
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

func TestASilencedConnectionEndsOnlyWhenTCPGivesUp(t *testing.T) {
	server, _ := silencedPair(t)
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
}

func TestDisconnectEndsASilencedConnection(t *testing.T) {
	server, disconnect := silencedPair(t)
	disconnect()
	_, err := server.Read(make([]byte, 1))
	if !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the server read %v, want a reset", err)
	}
}
