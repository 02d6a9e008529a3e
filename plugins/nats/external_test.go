package nats

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestTLSAndPassword(t *testing.T) {
	t.Parallel()
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	protected := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Files["nats.conf"] += fmt.Sprintf("authorization { user: me, password: right }\ntls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }\n", files.Certificate, files.Key, files.CA)
		}
		return nodes, err
	}}
	deployed := drivertest.Deploy(t, protected, driver.Setup{})
	secret := filepath.Join(t.TempDir(), "credentials")
	with := func(certificates drivertest.Certificates, password string) driver.Setup {
		if err := os.WriteFile(secret, []byte("me:"+password), 0o600); err != nil {
			t.Fatal(err)
		}
		setup := deployed.Setup
		setup.External = true
		var err error
		if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, map[string]string{
			"tls-ca": certificates.CA, "tls-cert": certificates.Certificate, "tls-key": certificates.Key, "credentials": secret,
		}); err != nil {
			t.Fatal(err)
		}
		return setup
	}
	for want, setup := range map[string]func() driver.Setup{
		"the user or password is wrong or missing: see the option nats.credentials": func() driver.Setup { return with(files, "wrong") },
		"see the options nats.tls-ca, nats.tls-cert and nats.tls-key":               func() driver.Setup { return with(others, "right") },
	} {
		if _, err := Driver().Open(t.Context(), setup()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
	store, err := Driver().Open(t.Context(), with(files, "right"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.Create(t.Context(), []byte("/a/b"), nil); err != nil {
		t.Error(err)
	}
	if err := store.(driver.Cleaner).Clean(t.Context(), []byte("/a/")); err != nil {
		t.Error(err)
	}
	for range s.(*session).js.StreamNames(t.Context()).Name() {
		t.Error("clean did not delete an empty stream")
	}
}
