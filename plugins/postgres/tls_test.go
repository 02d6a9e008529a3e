package postgres

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// startWithTLS starts a cluster whose first `offering` nodes offer TLS. `rules` are the lines of pg_hba.conf for the role `bench`.
func startWithTLS(t *testing.T, files drivertest.Certificates, nodes, offering int, rules string) *existingServer {
	t.Helper()
	provision := func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i, node := range nodes {
			for setting, path := range map[string]string{"ssl_ca_file": files.CA, "ssl_cert_file": files.Certificate, "ssl_key_file": files.Key} {
				content, err := os.ReadFile(path)
				if err != nil {
					return nil, err
				}
				node.Files[setting] = string(content)
				node.Files[configFile] += fmt.Sprintf("%s = '../%[1]s'\n", setting)
			}
			node.Files["hba"] = "host all,replication benchctl all scram-sha-256\n" + rules + "\n"
			node.Files[configFile] += fmt.Sprintf("ssl = %t\nhba_file = 'hba'\nlog_connections = on\n", i < offering)
		}
		return nodes, err
	}
	return startExisting(t, drivertest.Provisioned{Driver: Driver(), By: provision}, nodes)
}

// logins counts the logins of the role `bench` in the servers' logs.
func (e *existingServer) logins() (encrypted, plain int) {
	for _, place := range e.deployed.Places() {
		log, err := os.ReadFile(filepath.Join(place.Dir, "node.log"))
		e.must(err)
		for line := range strings.Lines(string(log)) {
			switch {
			case !strings.Contains(line, "connection authorized: user=bench "):
			case strings.Contains(line, "SSL enabled"):
				encrypted++
			default:
				plain++
			}
		}
	}
	return encrypted, plain
}

// expectTransport inspects, loads and cleans a cluster. It compares the declared transport and that of every login with `want`.
func (e *existingServer) expectTransport(setup driver.Setup, want bool) {
	e.t.Helper()
	ctx, key := e.t.Context(), []byte("/benchctl/1/a")
	encryptedBefore, plainBefore := e.logins()
	g, err := Driver().Guarantees(ctx, setup)
	e.must(err)
	opened, session := e.open(setup)
	_, err = session.(driver.Watcher).Watch(ctx, key)
	e.must(errors.Join(err, opened.CheckAccess(ctx), session.Create(ctx, key, nil), opened.Clean(ctx, []byte("/benchctl/1/"))))
	e.must(errors.Join(session.Close(), opened.Close()))
	encrypted, plain := e.logins()
	if g.TLS != want || g.Provisional || (encrypted > encryptedBefore) != want || (plain > plainBefore) == want {
		e.t.Errorf("want TLS %t; declared %t, with %d encrypted and %d plain logins", want, g.TLS, encrypted-encryptedBefore, plain-plainBefore)
	}
}

func TestTLSIsUsedIfOffered(t *testing.T) {
	files := drivertest.NewCertificates(t)
	e := startWithTLS(t, files, 2, 2, "host all bench all password")
	stale := e.setup(e.endpoints)
	stale.Reads = driver.Stale
	e.expectTransport(stale, true)
	e.expectTransport(e.setup(e.endpoints, "tls", "true", "tls-ca", files.CA), true)
	e.expectTransport(e.setup(e.endpoints, "tls", "false"), false)
	e.refuses(e.setup(e.endpoints, "tls", "true"), "x509")
	e.refuses(e.setup(e.endpoints, "tls", "false", "tls-ca", files.CA), "tls=false")
}

func TestLoginWithoutTLS(t *testing.T) {
	for name, c := range map[string]struct {
		offering int
		rules    string
		clear    bool
	}{
		"no TLS":                       {0, "host all bench all scram-sha-256", false},
		"TLS rejected":                 {1, "hostnossl all bench all scram-sha-256", false},
		"clear password, no TLS":       {0, "host all bench all password", true},
		"clear password, TLS rejected": {1, "hostnossl all bench all password", true},
	} {
		t.Run(name, func(t *testing.T) {
			e := startWithTLS(t, drivertest.NewCertificates(t), 1, c.offering, c.rules)
			if c.clear {
				setup := e.setup(e.endpoints)
				e.refuses(setup, "postgres.tls=false")
				_, err := Driver().Open(t.Context(), setup)
				checked := postgres{}.CheckEndpoint(t.Context(), setup, e.endpoints[0])
				if _, plain := e.logins(); !driver.IsRefused(err) || !driver.IsRefused(checked) || plain > 0 {
					t.Errorf("%d logins; errors %v and %v", plain, err, checked)
				}
			} else {
				e.expectTransport(e.setup(e.endpoints), false)
			}
			e.expectTransport(e.setup(e.endpoints, "tls", "false"), false)
		})
	}
}

func TestSessionsHaveThePrimarysTransport(t *testing.T) {
	e := startWithTLS(t, drivertest.NewCertificates(t), 2, 1, "host all bench all scram-sha-256")
	setup := e.setup(e.endpoints)
	g, err := Driver().Guarantees(t.Context(), setup)
	if err != nil || !g.TLS {
		t.Errorf("declared TLS %t, %v", g.TLS, err)
	}
	opened, _ := e.open(setup)
	_, err = opened.servers[1].connect(t.Context(), false, ownSettings)
	if !offersNoTLS(err) {
		t.Errorf("a session's connection to the standby: %v", err)
	}
	setup.Reads = driver.Stale
	e.refuses(setup, "postgres.tls=false")
	setup.Options["tls"] = "false"
	e.expectTransport(setup, false)
}

func TestExistingTLS(t *testing.T) {
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	e := startWithTLS(t, files, 1, 1, "hostssl all bench all scram-sha-256 clientcert=verify-ca")
	e.refuses(e.setup(e.endpoints), "postgres.tls-cert")
	e.refuses(e.setup(e.endpoints, "tls-ca", others.CA), "x509")
	e.refuses(e.setup(e.endpoints, "tls-ca", files.CA), "certificate")
	e.refuses(e.setup(e.endpoints, "tls-ca", files.CA, "tls-server-name", "other"), "x509")
	e.expectTransport(e.setup([]string{"postgres://" + e.endpoints[0]}, "tls-ca", files.CA, "tls-cert", files.Certificate, "tls-key", files.Key), true)
}

func TestDeployedServersHaveNoTLS(t *testing.T) {
	for value, accepted := range map[string]bool{"": true, "false": true, "true": false} {
		err := checkTLS(driver.Setup{Options: map[string]string{"tls": value}})
		if (err == nil) != accepted {
			t.Errorf("tls=%s: %v", value, err)
		}
	}
}

func TestSSLModesCheckWhatPsqlChecks(t *testing.T) {
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	certificate, err := tls.LoadX509KeyPair(files.Certificate, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(nil)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	server.StartTLS()
	defer server.Close()
	for _, c := range []struct {
		url, option, value string
		accepted           bool
	}{
		{url: "other?sslmode=verify-ca&sslrootcert=" + files.CA, accepted: true},
		{url: "other?sslmode=require&sslrootcert=" + files.CA, accepted: true},
		{url: "other?sslmode=require", option: "tls-ca", value: files.CA, accepted: true},
		{url: "localhost?sslmode=verify-full&sslrootcert=" + files.CA, accepted: true},
		{url: "other?sslmode=verify-full&sslrootcert=" + files.CA},
		{url: "other", option: "tls-ca", value: files.CA},
		{url: "localhost?sslmode=verify-ca&sslrootcert=" + others.CA},
		{url: "localhost?sslmode=require&sslrootcert=" + others.CA},
		{url: "localhost?sslmode=verify-ca"},
		{url: "localhost?sslmode=verify-ca&sslrootcert=" + files.CA, option: "tls-server-name", value: "other"},
	} {
		setup, err := withURLOptions(driver.Setup{External: true, Endpoints: []string{c.url}, Options: map[string]string{c.option: c.value}})
		if err != nil {
			t.Fatal(err)
		}
		config, err := connConfig(setup, c.url)
		if err != nil {
			t.Fatal(err)
		}
		conn, err := tls.Dial("tcp", server.Listener.Addr().String(), config.TLSConfig)
		if err == nil {
			conn.Close()
		}
		if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); (err == nil) != c.accepted || rejected == c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
