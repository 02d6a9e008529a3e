package host

import (
	"context"
	"errors"
	"net"
	"slices"
	"syscall"
	"time"
)

// RoundTrip times the beginning of a connection, which the other kernel answers by itself. Unlike
// ping it needs no rights. Of some tries the shortest has waited least for a processor.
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
