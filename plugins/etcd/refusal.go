package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
)

// errHangsUp is no refusal, because a proxy does the same while its servers start.
var errHangsUp = errors.New("it accepts connections and closes them: it takes no more connections, or is no etcd")

// plain takes the wrapping of gRPC off an error, and marks a refusal.
func plain(err error) error {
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
	text, _, _ = strings.Cut(text, " (possibly because of ") // says nothing more
	switch {
	case errors.Is(known, rpctypes.ErrAuthFailed):
		return driver.Refused(errors.New("it refuses the user or password: see the option etcd.credentials"))
	case errors.Is(known, rpctypes.ErrUserEmpty):
		return driver.Refused(errors.New("it needs a user and password: see the option etcd.credentials"))
	case errors.Is(known, rpctypes.ErrNoSpace):
		return driver.Refused(errors.New("its database is full: compact and defragment it and disarm its alarm, or give it a larger quota"))
	case isLearner(err):
		return driver.Refused(errors.New("it is a learner, which serves no writes: name only voting members"))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "):
		return driver.Refused(fmt.Errorf("%s: see the options etcd.tls-ca, etcd.tls-cert and etcd.tls-key", text))
	case strings.Contains(text, "authentication handshake failed") && hungUp(text):
		return driver.Refused(errors.New("it closes the connection in the TLS handshake: if it does not use TLS, name it with http:// and omit the etcd.tls-* options"))
	case status.Code(err) == codes.Unimplemented, strings.Contains(text, "http2: frame too large"), strings.Contains(text, "unexpected HTTP status code"):
		return driver.Refused(fmt.Errorf("it does not speak etcd's gRPC API (%s): name the client port of an etcd server", text))
	case hungUp(text):
		return errHangsUp
	}
	return errors.New(text)
}

func hungUp(text string) bool {
	return text == "EOF" || strings.HasSuffix(text, "handshake failed: EOF") ||
		strings.HasSuffix(text, "connection reset by peer") || strings.HasSuffix(text, "broken pipe")
}

// explain is plain for requests about keys, which a user may lack the permission for.
func (s *store) explain(err error) error {
	if errors.Is(rpctypes.Error(err), rpctypes.ErrPermissionDenied) {
		return driver.Refused(fmt.Errorf("it does not let this user read and write below %s: see the option etcd.credentials", s.setup.Root()))
	}
	return plain(err)
}

// diagnose is plain for the first request to an endpoint. A TLS server hangs up on a
// plaintext client without a word, so a handshake has to tell that case from others.
func (s *store) diagnose(ctx context.Context, index int, err error) error {
	err = plain(err)
	address, plaintext := strings.CutPrefix(s.from(index)[0], "http://")
	if !plaintext || !errors.Is(err, errHangsUp) {
		return err
	}
	conn, handshake := new(tls.Dialer).DialContext(ctx, "tcp", strings.TrimRight(address, "/"))
	if handshake == nil {
		_ = conn.Close() // nothing was sent
	} else if _, certified := errors.AsType[*tls.CertificateVerificationError](handshake); !certified {
		return err
	}
	return driver.Refused(errors.New("it speaks TLS: use https://, and see the option etcd.tls-ca"))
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
