package agent

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

const (
	comeWithin  = 5 * time.Minute  // timeout for the controller to connect; it may first wait for other hosts
	greetWithin = 10 * time.Second // TLS handshake timeout
)

// Listening is the prefix of the line that an agent prints once it listens. The rest of
// the line is the hash of the agent's key.
const Listening = "benchctl-agent listens, with the key "

// await listens on an address until the controller with the given key hash connects, and
// rejects all other clients. Once it is listening, it prints the line that starts with
// [Listening] to the writer `tell`.
func await(ctx context.Context, address, controller string, tell io.Writer) (net.Conn, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, comeWithin, fmt.Errorf("no controller with key %s connected within %v", controller, comeWithin))
	defer cancel()
	me, err := NewIdentity()
	if err != nil {
		return nil, err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	defer listener.Close()
	if _, err := fmt.Fprintln(tell, Listening+me.Hash()); err != nil {
		return nil, err
	}
	came := make(chan net.Conn)
	failed := make(chan error, 1)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				failed <- err
				return
			}
			go greet(ctx, tls.Server(conn, me.Only(controller)), came)
		}
	}()
	select {
	case conn := <-came:
		return conn, nil
	case err := <-failed:
		return nil, errors.Join(context.Cause(ctx), err)
	}
}

// greet sends a connection to the channel `came` if it is the first connection to
// authenticate as the controller.
func greet(ctx context.Context, conn *tls.Conn, came chan<- net.Conn) {
	late, cancel := context.WithTimeout(ctx, greetWithin)
	defer cancel()
	if conn.HandshakeContext(late) == nil {
		select {
		case came <- conn:
			return
		case <-ctx.Done(): // another connection won
		}
	}
	conn.Close()
}
