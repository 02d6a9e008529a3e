package rawsocket

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
)

// Silenced holds connections that stay open for their servers, although their client has let go of them.
// It is safe for concurrent use.
type Silenced struct {
	mu      sync.Mutex
	sockets []net.Conn
	err     error
}

// Add closes conn for its users, but keeps its socket open, so that the server receives neither
// a farewell nor the end of the stream. It ignores a connection that is nil or closed.
func (s *Silenced) Add(conn net.Conn) {
	if conn == nil {
		return
	}
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	socket, err := takeSocket(unwrap(conn))
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.sockets = append(s.sockets, socket)
		err = mute(socket)
	}
	if err != nil && !errors.Is(err, net.ErrClosed) {
		s.err = fmt.Errorf("silence the connection to %v: %w", conn.RemoteAddr(), err)
	}
}

// Result returns the values of [driver.Silencer.Silence], once the session has been abandoned with
// the given error.
func (s *Silenced) Result(abandoned error) (disconnect func(), err error) {
	disconnect = func() {
		for _, socket := range s.sockets {
			if tcp, ok := socket.(*net.TCPConn); ok {
				allowReset(tcp)
			}
			socket.Close()
		}
	}
	err = errors.Join(s.err, abandoned)
	if err != nil {
		disconnect()
		return nil, err
	}
	return disconnect, nil
}

// takeSocket closes a connection, and returns another descriptor of its socket.
func takeSocket(conn net.Conn) (net.Conn, error) {
	socket, ok := conn.(interface{ File() (*os.File, error) })
	if !ok {
		return nil, fmt.Errorf("%T is no socket", conn)
	}
	file, err := socket.File()
	conn.Close() // first, because FileConn briefly makes the socket block, which a rawSocket cannot bear
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return net.FileConn(file)
}

// mute stops the kernel from sending keep-alives and acknowledgements on the client's behalf.
func mute(socket net.Conn) error {
	tcp, ok := socket.(*net.TCPConn)
	if !ok {
		return nil
	}
	// An orderly close would wait for an acknowledgement that is dropped, so it resets instead.
	return errors.Join(tcp.SetKeepAlive(false), tcp.SetLinger(0), dropIncoming(tcp))
}
