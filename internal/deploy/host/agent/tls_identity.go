package agent

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"time"
)

// Identity is a key pair generated for one run. It authenticates one side of a connection,
// which is needed because anyone can reach the agent's port. The private key never leaves
// the process. The peer is given the hash of the public key.
type Identity struct{ certificate tls.Certificate }

// NewIdentity generates a key pair.
func NewIdentity() (*Identity, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	// Only the key is verified, so the other certificate fields do not matter.
	form := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(10, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, form, form, public, private)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	return &Identity{tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private, Leaf: certificate}}, nil
}

// Hash returns the hash of the public key, which the peer pins.
func (i *Identity) Hash() string { return hashOf(i.certificate.Leaf) }

func hashOf(certificate *x509.Certificate) string {
	sum := sha256.Sum256(certificate.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// Only returns a TLS configuration that accepts only the peer whose public key has the
// given hash.
func (i *Identity) Only(hash string) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{i.certificate},
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // there is no CA; VerifyConnection checks the pinned key
		SessionTicketsDisabled: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			if len(s.PeerCertificates) == 0 {
				return errors.New("the peer presented no key")
			}
			if is := hashOf(s.PeerCertificates[0]); is != hash {
				return fmt.Errorf("the peer presented key %s, want %s", is, hash)
			}
			return nil
		},
	}
}
