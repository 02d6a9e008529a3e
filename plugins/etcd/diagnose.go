package etcd

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
)

// errConnectionClosed is not marked with driver.Refused, so Open keeps trying. The error
// may be temporary, because a proxy also closes connections while its backends start.
var errConnectionClosed = errors.New("the server accepts connections and then closes them: it has reached its connection limit, or is not etcd")

// simplify strips gRPC's wrapping from an error, and marks errors that a retry cannot fix
// with driver.Refused. It returns nil for nil.
func simplify(err error) error {
	if err == nil {
		return nil
	}
	text, known := status.Convert(err).Message(), rpctypes.Error(err)
	if known != nil {
		text = known.Error()
	}
	if _, inner, ok := strings.Cut(text, `connection error: desc = "`); ok {
		text = strings.ReplaceAll(strings.TrimSuffix(inner, `"`), `\"`, `"`)
	}
	for _, wrapping := range []string{"transport: ", "Error while dialing: ", "error reading server preface: "} {
		text = strings.TrimPrefix(text, wrapping)
	}
	text, _, _ = strings.Cut(text, " (possibly because of ") // the rest adds no information
	switch {
	case errors.Is(known, rpctypes.ErrAuthFailed):
		return driver.Refused(errors.New("the server rejected the user or password: see the option etcd.credentials"))
	case errors.Is(known, rpctypes.ErrUserEmpty):
		return driver.Refused(errors.New("the server requires a user and password: see the option etcd.credentials"))
	case errors.Is(known, rpctypes.ErrNoSpace):
		return driver.Refused(errors.New("the server's database is full: " +
			"compact and defragment it or raise the quota, and then run `etcdctl alarm disarm` if `etcdctl alarm list` shows nothing but NOSPACE"))
	case isLearner(err):
		return driver.Refused(errors.New("the member is a learner, which accepts no writes: list only voting members"))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "):
		return driver.Refused(fmt.Errorf("%s: %s", text, clustertls.Advice(name, text)))
	case strings.Contains(text, "authentication handshake failed") && closedByPeer(text):
		return driver.Refused(errors.New("the server closed the connection during the TLS handshake: " +
			"if it does not use TLS, use http:// and omit the etcd.tls-* options; without TLS, a password is sent in clear text"))
	case status.Code(err) == codes.Unimplemented, strings.Contains(text, "http2: frame too large"), strings.Contains(text, "unexpected HTTP status code"):
		return driver.Refused(fmt.Errorf("the server does not speak etcd's gRPC API (%s): use the client port of an etcd server", text))
	case closedByPeer(text):
		return errConnectionClosed
	}
	return errors.New(text)
}

func closedByPeer(text string) bool {
	return text == "EOF" || strings.HasSuffix(text, "handshake failed: EOF") ||
		strings.HasSuffix(text, "connection reset by peer") || strings.HasSuffix(text, "broken pipe")
}

// explain is like simplify, but also explains permission errors of key requests.
func (s *store) explain(err error) error {
	if errors.Is(rpctypes.Error(err), rpctypes.ErrPermissionDenied) {
		return driver.Refused(fmt.Errorf("the user is not permitted to read and write below %s: see the option etcd.credentials", s.setup.Root()))
	}
	return simplify(err)
}

// diagnose is like [simplify], but is meant for the first request to an endpoint. A TLS
// server closes a plaintext connection without a response, so diagnose tries a TLS
// handshake to detect that case.
func (s *store) diagnose(ctx context.Context, index int, err error) error {
	err = simplify(err)
	address, plaintext := strings.CutPrefix(s.from(index)[0], "http://")
	if !plaintext || !errors.Is(err, errConnectionClosed) {
		return err
	}
	// Any certificate proves TLS. An empty pool avoids loading the system's certificates,
	// which can outlast ctx on a busy machine.
	probe := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}}
	conn, handshake := probe.DialContext(ctx, "tcp", strings.TrimRight(address, "/"))
	if handshake == nil {
		_ = conn.Close() // nothing was sent
	} else if _, speaksTLS := errors.AsType[*tls.CertificateVerificationError](handshake); !speaksTLS {
		return err
	}
	return driver.Refused(errors.New("the server requires TLS: use https:// and see the option etcd.tls-ca"))
}

// needsUser reports whether a request was denied to an anonymous or unprivileged client.
func needsUser(err error) bool {
	known := rpctypes.Error(err)
	return errors.Is(known, rpctypes.ErrUserEmpty) || errors.Is(known, rpctypes.ErrPermissionDenied)
}

// isLearner reports whether a request failed because the member is a learner. The status
// code of that error differs between versions of etcd.
func isLearner(err error) bool {
	return err != nil && strings.HasSuffix(err.Error(), rpctypes.ErrorDesc(rpctypes.ErrGRPCNotSupportedForLearner))
}
