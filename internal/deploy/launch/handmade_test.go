package launch_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// serveHandmade is a plugin written without go-plugin, using only the instructions for
// other languages in core/protocol/README.md.
func serveHandmade() error {
	if os.Getenv("BENCHCTL_PLUGIN") != "driver" {
		return errors.New("a plugin that benchctl starts")
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	offset, _ := time.ParseDuration(os.Getenv(clockVariable))
	now := func() time.Time { return time.Now().Add(offset) }
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: now().Add(-time.Minute), NotAfter: now().Add(24 * time.Hour),
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return err
	}
	trusted := x509.NewCertPool()
	if !trusted.AppendCertsFromPEM([]byte(os.Getenv("PLUGIN_CLIENT_CERT"))) {
		return errors.New("no certificate of the client")
	}
	socket := filepath.Join(os.Getenv("PLUGIN_UNIX_SOCKET_DIR"), "socket")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(&tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}},
		ClientAuth:   tls.RequireAndVerifyClientCert, ClientCAs: trusted, MinVersion: tls.VersionTLS12, Time: now,
	})))
	driverpb.RegisterDriverServer(server, bare{})
	switch os.Getenv(announceVariable) {
	case "no":
		certificate = nil
	case "another":
		key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err == nil {
			certificate, err = x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
		}
		if err != nil {
			return err
		}
	}
	fmt.Printf("1|1|unix|%s|grpc|%s\n", socket, base64.RawStdEncoding.EncodeToString(certificate))
	fmt.Fprintln(os.Stderr, "[WARN] made by hand")
	return server.Serve(listener)
}

func TestPluginWrittenFromProtocolDoc(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	seen := &logs{}
	p := launched(t, "handmade", launch.Options{Log: seen.at(hclog.Info)})
	s := &sink{}
	if err := p.Run(t.Context(), bareRequest(t, 1), s); !errors.Is(err, client.ErrPlugin) || s.samples != sample.MaxCount {
		t.Errorf("%d samples, %v", s.samples, err)
	}
	eventually(t, "its log", func() bool { return seen.String() == "[WARN]  plugin.handmade: made by hand\n" })
	if p.Close(); !gone(p.PID()) {
		t.Error("the process lives after Close")
	}
}
