package launch

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"time"
)

// certifiedName is the name in the certificates of both sides.
const certifiedName = "localhost"

// newMutualTLS returns the TLS configuration for one plugin process, and the environment variable
// that gives the plugin our certificate. It is go-plugin's AutoMTLS without the dates, which fail
// if a host's clock is 30 s off. Dates add nothing, because each side trusts only the certificate
// that the other has made for this process.
func newMutualTLS() (config *tls.Config, variable string, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, "", err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: certifiedName}, DNSNames: []string{certifiedName},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC),
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
		IsCA:        true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, "", err
	}
	config = &tls.Config{
		Certificates:       []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		MinVersion:         tls.VersionTLS12,
		ServerName:         certifiedName,
		InsecureSkipVerify: true, // VerifyConnection replaces the default verification
	}
	// go-plugin sets RootCAs to the certificate in the plugin's handshake line.
	config.VerifyConnection = func(s tls.ConnectionState) error { return verifyPlugin(s.PeerCertificates, config.RootCAs) }
	return config, "PLUGIN_CLIENT_CERT=" + string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), nil
}

// verifyPlugin verifies a plugin's certificate as crypto/tls does, but at the certificate's own time.
func verifyPlugin(presented []*x509.Certificate, announced *x509.CertPool) error {
	if announced == nil || len(presented) == 0 { // a nil pool would stand for the system's authorities
		return errors.New("the plugin announced no certificate")
	}
	options := x509.VerifyOptions{Roots: announced, Intermediates: x509.NewCertPool(), DNSName: certifiedName, CurrentTime: presented[0].NotBefore}
	for _, certificate := range presented[1:] {
		options.Intermediates.AddCert(certificate)
	}
	_, err := presented[0].Verify(options)
	return err
}
