package raftstore

import (
	"net"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// peerTimeout is the timeout of a message to another node.
const peerTimeout = 10 * time.Second

// transport ignores heartbeats once it is closed. The library handles heartbeats outside
// its main loop and does not wait for them at shutdown. A heartbeat with a new term would
// then write to the closed log, which makes the library panic.
type transport struct {
	*raft.NetworkTransport
	handling sync.RWMutex
}

// SetHeartbeatHandler is called by the library when it starts.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		t.handling.RLock()
		defer t.handling.RUnlock()
		if !t.IsShutdown() {
			handle(rpc)
		}
	})
}

// Close waits for the heartbeats that are being handled.
func (t *transport) Close() error {
	t.handling.Lock()
	defer t.handling.Unlock()
	return t.NetworkTransport.Close()
}

// newTransport returns the library's standard transport on top of layer.
func newTransport(layer *streams, log hclog.Logger) *raft.NetworkTransport {
	return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: layer, MaxPool: 3, Timeout: peerTimeout, Logger: log, MsgpackUseNewTimeFormat: true,
	})
}

// streams is the TCP layer between nodes. Unlike the library's own layer, it closes every
// connection when it is closed, as a crash would.
type streams struct {
	net.Listener

	mu     sync.Mutex
	conns  map[net.Conn]struct{}
	closed bool
}

func listen(address string) (*streams, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	return &streams{Listener: listener, conns: map[net.Conn]struct{}{}}, nil
}

// Dial connects to another node.
func (s *streams) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return s.track(net.DialTimeout("tcp", string(address), timeout))
}

// Accept accepts a connection from another node.
func (s *streams) Accept() (net.Conn, error) { return s.track(s.Listener.Accept()) }

func (s *streams) track(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		conn.Close()
		return nil, net.ErrClosed
	}
	s.conns[conn] = struct{}{}
	return &stream{conn, s}, nil
}

// Close closes the listener and all connections.
func (s *streams) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for conn := range s.conns {
		conn.Close()
	}
	clear(s.conns)
	return s.Listener.Close()
}

// stream is a connection that streams tracks.
type stream struct {
	net.Conn
	of *streams
}

func (s *stream) Close() error {
	s.of.mu.Lock()
	delete(s.of.conns, s.Conn)
	s.of.mu.Unlock()
	return s.Conn.Close()
}
