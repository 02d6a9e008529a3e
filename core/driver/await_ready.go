package driver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

const (
	knockEvery = 50 * time.Millisecond
	// externalTimeout is the connect timeout for an external cluster, which should
	// already be ready.
	externalTimeout = 10 * time.Second
	// diagnoseWithin bounds the check of whether anything listens at the endpoints.
	diagnoseWithin = 500 * time.Millisecond
)

// Await is a helper for Open. It calls the function `knock` until that succeeds or returns
// an error marked by [Refused]. When ctx ends, Await gives up and reports the last error
// from `knock`. For an external store it gives up after at most ten seconds, or
// immediately if the host name is unknown or the TLS handshake fails. The argument
// `servers` names the expected server in errors, such as "etcd server".
func (s Setup) Await(ctx context.Context, store, servers string, knock func(context.Context) error) error {
	if s.External {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, externalTimeout)
		defer cancel()
	}
	at := strings.Join(s.Endpoints, ", ")
	var lastErr error // the last error that says more than ctx.Err()
	unusable := 0     // consecutive errors that retrying does not fix
	for {
		err := knock(ctx)
		unusable++
		if !s.External || !misconfigured(err) {
			unusable = 0
		}
		switch {
		case err == nil:
			return nil
		case IsRefused(err), unusable >= max(len(s.Endpoints), 1): // knock may try one endpoint at a time
			return fmt.Errorf("%s at %s: %w", store, at, err)
		case ctx.Err() == nil || lastErr == nil:
			lastErr = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("no %s is ready at %s: %w: %s", servers, at, lastErr, s.diagnose(ctx))
		case <-time.After(knockEvery):
		}
	}
}

// misconfigured reports whether an error shows a wrong host name or wrong TLS settings.
func misconfigured(err error) bool {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return dns.IsNotFound
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" { // a TLS alert
		return true
	}
	return errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(tls.RecordHeaderError))
}

// diagnose returns advice on what to check after Await has timed out. If the servers
// accept connections they are running, so the cause must be something else.
func (s Setup) diagnose(ctx context.Context) string {
	const down = "check that enough servers are running"
	if !s.External || len(s.Endpoints) == 0 || errors.Is(ctx.Err(), context.Canceled) {
		return down
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), diagnoseWithin)
	defer cancel()
	for _, endpoint := range s.Endpoints {
		if _, address, ok := strings.Cut(endpoint, "://"); ok {
			endpoint = address
		}
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", strings.TrimRight(endpoint, "/"))
		if err != nil {
			return down
		}
		_ = conn.Close() // nothing was sent
	}
	return "every endpoint accepts connections, so check that it is the store's client port, that the TLS settings match, and that the cluster has a quorum"
}

// Refused marks an error that retrying cannot fix, such as a wrong password.
func Refused(err error) error { return refusedError{err} }

// IsRefused reports whether err was marked by Refused.
func IsRefused(err error) bool { return errors.As(err, new(refusedError)) }

type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }
