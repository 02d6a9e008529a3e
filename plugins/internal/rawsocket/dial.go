package rawsocket

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"
)

// Dial opens a wrapped TCP connection, with TLS on top of it unless config is nil. The
// timeout includes the handshake, and 0 means none.
func Dial(ctx context.Context, address string, timeout time.Duration, config *tls.Config) (net.Conn, error) {
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	conn = Wrap(conn)
	if config == nil {
		return conn, nil
	}
	if config.ServerName == "" {
		config = config.Clone()
		if config.ServerName, _, err = net.SplitHostPort(address); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secured, nil
}
