package host

import (
	"context"
	"errors"
	"net"
	"slices"
	"syscall"
	"time"
)

// RoundTrip times a TCP handshake, because the remote kernel answers a handshake directly
// and, unlike ping, it needs no privileges. RoundTrip returns the fastest of several
// tries, which has the least scheduling delay.
func (l *local) RoundTrip(ctx context.Context, address string) (time.Duration, error) {
	var tries [5]time.Duration
	for i := range tries {
		began := time.Now()
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		tries[i] = time.Since(began)
		if err == nil {
			conn.Close()
		} else if !errors.Is(err, syscall.ECONNREFUSED) {
			return 0, err
		}
	}
	return slices.Min(tries[:]), nil
}
