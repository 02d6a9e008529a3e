package postgres

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
)

var tlsOption = driver.Option{
	Name: "tls", Type: driver.Bool,
	Help: "true requires TLS and verifies an existing server; false turns TLS off, and allows a clear password; empty: use TLS if it is offered",
}

var errClearPassword = driver.Refused(errors.New("the server asks for the password in the clear, on a connection without TLS: " +
	"enable TLS or scram-sha-256 on the server, or allow it with the option postgres.tls=false"))

func disablesTLS(setup driver.Setup) bool {
	return setup.Option(tlsOption.Name) != "" && !setup.Bool(tlsOption.Name)
}

// prefersTLS reports whether the server determines the transport, because no option does.
func prefersTLS(setup driver.Setup) bool {
	given, err := setup.TLS()
	return setup.External && setup.Option(tlsOption.Name) == "" && given == nil && err == nil
}

// checkTLS rejects a value of the option that could not take effect.
func checkTLS(setup driver.Setup) error {
	given, err := setup.TLS()
	switch {
	case !setup.External && setup.Bool(tlsOption.Name):
		return errors.New("tls=true applies only to existing clusters: omit it")
	case disablesTLS(setup) && given != nil:
		return errors.New("tls=false contradicts the other TLS options: omit it, or omit them")
	}
	return err
}

// configureTLS applies the options to the configuration for an existing server.
func configureTLS(config *pgx.ConnConfig, setup driver.Setup) error {
	err := checkTLS(setup)
	if err != nil || disablesTLS(setup) {
		return err
	}
	config.TLSConfig, err = setup.TLS()
	if config.TLSConfig == nil {
		config.TLSConfig = &tls.Config{
			MinVersion:         tls.VersionTLS12,
			InsecureSkipVerify: prefersTLS(setup), //nolint:gosec // as in psql; the alternative is no encryption
		}
	}
	config.TLSConfig.ServerName = cmp.Or(config.TLSConfig.ServerName, config.Host)
	return err
}

// ignoreHostName makes a configuration with a CA verify only the server's chain, as libpq does for the modes `require` and
// `verify-ca`. It keeps the check of a name that the user gave, and of any certificate that the system's CAs vouch for.
func ignoreHostName(config *tls.Config, setup driver.Setup) {
	if config == nil || config.RootCAs == nil || config.InsecureSkipVerify || setup.Option("tls-server-name") != "" {
		return
	}
	config.InsecureSkipVerify = true // VerifyConnection replaces the default verification
	config.VerifyConnection = func(state tls.ConnectionState) error {
		intermediates := x509.NewCertPool()
		for _, certificate := range state.PeerCertificates[1:] {
			intermediates.AddCert(certificate)
		}
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: config.RootCAs, Intermediates: intermediates})
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
}

// withoutTLS returns the configuration for a server that offers no TLS. It never sends a clear password.
func withoutTLS(config *pgx.ConnConfig) *pgx.ConnConfig {
	plain := config.Copy()
	plain.TLSConfig = nil
	plain.RequireAuth = "!password"
	return plain
}

// negotiate logs in. If TLS is only preferred, it tries again without TLS if the server offers none, or if its pg_hba.conf
// rejects the login. pgx's own fallback follows any error, so a server that is briefly full would get a plain connection.
func negotiate[C any](ctx context.Context, config *pgx.ConnConfig, preferred bool, login func(context.Context, *pgx.ConnConfig) (C, error)) (C, error) {
	conn, err := login(ctx, config)
	rejected := sqlState(err) == loginRejected
	retryPlain := preferred && (rejected || offersNoTLS(err))
	if !retryPlain {
		return conn, err
	}
	conn, plainErr := login(ctx, withoutTLS(config))
	switch {
	case plainErr == nil:
		return conn, nil
	case rejected && sqlState(plainErr) == loginRejected:
		return conn, err
	case !asksForClearPassword(plainErr):
		return conn, plainErr
	case rejected: // this may also be a wrong password, which LDAP and PAM report with the same code
		return conn, fmt.Errorf("with TLS: %w; without TLS, the server asks for a clear password, which needs the option postgres.tls=false", err)
	}
	return conn, errClearPassword
}

// offersNoTLS and asksForClearPassword inspect the text, because pgx has no types for these errors.

func offersNoTLS(err error) bool {
	return err != nil && strings.Contains(err.Error(), "server refused TLS")
}

func asksForClearPassword(err error) bool {
	return err != nil && strings.Contains(err.Error(), "server requested password authentication")
}

func isEncrypted(pg *pgconn.PgConn) bool {
	_, encrypted := pg.Conn().(*tls.Conn)
	return encrypted
}

func (t *topology) noteTransport(endpoint string, conn *pgx.Conn) {
	if isEncrypted(conn.PgConn()) {
		t.encrypted = append(t.encrypted, endpoint)
	} else {
		t.plain = append(t.plain, endpoint)
	}
}

// declareTransport declares whether the sessions use TLS. They all follow the primary: see store.settleTransport.
func (t *topology) declareTransport(g *driver.Guarantees, setup driver.Setup) error {
	if !prefersTLS(setup) {
		g.TLS = !disablesTLS(setup)
		return nil
	}
	if readsStandbys(setup) && len(t.encrypted) > 0 && len(t.plain) > 0 {
		return driver.Refused(fmt.Errorf("%s offers TLS and %s does not, so the sessions would use different transports: "+
			"enable TLS on all servers, or set the option postgres.tls=false", t.encrypted[0], t.plain[0]))
	}
	g.TLS = len(t.encrypted) > 0 && !slices.Contains(t.plain, t.primary.endpoint)
	g.Provisional = t.primary.endpoint == "" && len(t.encrypted)+len(t.plain) < len(setup.Endpoints)
	return nil
}
