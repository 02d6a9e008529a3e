// Package clustertls makes the throw-away certificates of a cluster that is deployed with
// TLS. All keys are derived from the cluster's secret, so the nodes and the load generators
// on every host agree on the CA without exchanging files.
package clustertls

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// Option is the driver option that turns TLS on. It has no default, so that runs without
// it have the same options as runs that were archived before it existed.
var Option = driver.Option{Name: "tls", Type: driver.Bool, Help: "deploy with mutual TLS for client and peer traffic, using throw-away certificates"}

// The files in a node's directory. Pair holds the key followed by the certificate.
const (
	CA   = "ca.pem"
	Pair = "node.pem"
)

// Probe names the files with which a probe connects to a node.
var Probe = driver.Files{CA: CA, Certificate: Pair, Key: Pair}

// ProbeFiles returns the files with which benchctl connects to a node of a deployed or
// existing cluster that uses TLS.
func ProbeFiles(setup driver.Setup) driver.Files {
	if setup.External {
		return driver.Files{
			CA: setup.Option("tls-ca"), Certificate: setup.Option("tls-cert"), Key: setup.Option("tls-key"),
			ServerName: setup.Option("tls-server-name"), SkipVerify: setup.Bool(driver.OptionSkipVerify),
		}
	}
	return Probe
}

// Advice names the options that can fix a failed handshake, given the error's text.
func Advice(store, failure string) string {
	for _, wrongName := range []string{"certificate is valid for", "doesn't contain any IP SANs", "not valid for any names"} {
		if strings.Contains(failure, wrongName) {
			return "if this is the server that you meant, set the option " + store + ".tls-server-name to a name in the certificate"
		}
	}
	return fmt.Sprintf("see the options %[1]s.tls-ca, %[1]s.tls-cert and %[1]s.tls-key", store)
}

// Enabled reports whether the setup asks for a deployment with TLS.
func Enabled(setup driver.Setup) bool { return setup.Bool(Option.Name) }

// Check rejects the option on an existing cluster.
func Check(store string, setup driver.Setup) error {
	if setup.External && Enabled(setup) {
		return fmt.Errorf("%[1]s.tls applies only to clusters that benchctl deploys: for an existing cluster, set %[1]s.tls-ca", store)
	}
	return nil
}

// Client returns the TLS configuration for clients of a deployed or existing cluster, or
// nil if the setup does not use TLS.
func Client(setup driver.Setup) (*tls.Config, error) {
	if setup.External || !Enabled(setup) {
		return setup.TLS()
	}
	ca, pair, err := issue(setup.Secret, "client", nil)
	if err != nil {
		return nil, err
	}
	certificate, err := tls.X509KeyPair(pair, pair)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{certificate}}
	config.RootCAs.AppendCertsFromPEM(ca)
	return config, nil
}

// Files returns the contents of the files [CA] and [Pair], or nil if the setup does not
// use TLS. All nodes share one certificate that names every host. This is needed because
// servers check a peer's source address against the peer's certificate, and that address
// may belong to another node on the same machine.
func Files(setup driver.Setup, places []driver.Place) (map[string]string, error) {
	if !Enabled(setup) {
		return nil, nil
	}
	hosts := []string{"127.0.0.1", "::1"}
	for _, place := range places {
		if place.Host != "" {
			hosts = append(hosts, place.Host)
		}
	}
	ca, pair, err := issue(setup.Secret, "node", hosts)
	return map[string]string{CA: string(ca), Pair: string(pair)}, err
}

// issue returns, as PEM, the cluster's CA and a key with a certificate signed by that CA.
func issue(secret, subject string, hosts []string) (ca, pair []byte, err error) {
	if secret == "" {
		return nil, nil, errors.New("make TLS certificates: the setup has no cluster secret")
	}
	authority, authorityKey, err := identity(secret, "CA")
	if err != nil {
		return nil, nil, err
	}
	authority.IsCA, authority.KeyUsage = true, x509.KeyUsageCertSign
	leaf, key, err := identity(secret, subject)
	if err != nil {
		return nil, nil, err
	}
	leaf.KeyUsage = x509.KeyUsageDigitalSignature
	leaf.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			leaf.IPAddresses = append(leaf.IPAddresses, ip)
		} else {
			leaf.DNSNames = append(leaf.DNSNames, host)
		}
	}
	authorityDER, authorityErr := x509.CreateCertificate(rand.Reader, authority, authority, &authorityKey.PublicKey, authorityKey)
	leafDER, leafErr := x509.CreateCertificate(rand.Reader, leaf, authority, &key.PublicKey, authorityKey)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(authorityErr, leafErr, keyErr); err != nil {
		return nil, nil, fmt.Errorf("make TLS certificates: %w", err)
	}
	encode := func(kind string, der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}) }
	return encode("CERTIFICATE", authorityDER), append(encode("PRIVATE KEY", keyDER), encode("CERTIFICATE", leafDER)...), nil
}

// identity returns a subject's certificate template and key. The validity period is fixed
// and long, so that the hosts' clocks do not matter.
func identity(secret, subject string) (*x509.Certificate, *ecdsa.PrivateKey, error) {
	scalar := sha256.Sum256([]byte("benchctl TLS " + subject + " " + secret))
	scalar[0] &= 0x7f // below the order of the curve
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar[:])
	return &x509.Certificate{
		Subject:   pkix.Name{CommonName: "benchctl " + subject},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC),
		BasicConstraintsValid: true,
	}, key, err
}
