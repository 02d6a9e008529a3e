package redis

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

// asExternal returns a setup that treats a deployed server as an external one.
func asExternal(t *testing.T, deployed *drivertest.Deployment, options map[string]string) driver.Setup {
	t.Helper()
	setup := deployed.Setup
	setup.External = true
	var err error
	if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, options); err != nil {
		t.Fatal(err)
	}
	return setup
}

func TestTLSAndPassword(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	protected := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			port := places[i].Ports[0]
			nodes[i].Files["redis.conf"] = strings.Replace(nodes[i].Files["redis.conf"], fmt.Sprintf("port %d", port), fmt.Sprintf("port 0\ntls-port %d", port), 1) +
				fmt.Sprintf("tls-cert-file %s\ntls-key-file %s\ntls-ca-cert-file %s\nrequirepass right\n", files.Certificate, files.Key, files.CA)
			nodes[i].Ready = driver.Probe{Address: nodes[i].Endpoint}
		}
		return nodes, err
	}}
	deployed := drivertest.Deploy(t, protected, driver.Setup{})
	secret := filepath.Join(t.TempDir(), "credentials")
	with := func(certificates drivertest.Certificates, password string) driver.Setup {
		if err := os.WriteFile(secret, []byte("default:"+password), 0o600); err != nil {
			t.Fatal(err)
		}
		return asExternal(t, deployed, map[string]string{
			"tls-ca": certificates.CA, "tls-cert": certificates.Certificate, "tls-key": certificates.Key, "credentials": secret,
		})
	}
	for want, setup := range map[string]func() driver.Setup{
		"the user or password is wrong or missing: see the option redis.credentials": func() driver.Setup { return with(files, "wrong") },
		"see the options redis.tls-ca, redis.tls-cert and redis.tls-key":             func() driver.Setup { return with(others, "right") },
		"if it requires TLS": func() driver.Setup { return asExternal(t, deployed, nil) },
	} {
		if _, err := Driver().Open(t.Context(), setup()); !driver.IsRefused(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
	setup := with(files, "right")
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Durability != driver.DurableFsync {
		t.Errorf("guarantees = %+v, %v; want fsync durability", g, err)
	}
	_, s := open(t, setup)
	if err := s.Create(t.Context(), []byte("/a"), nil); err != nil {
		t.Error(err)
	}
	if _, err := s.Get(t.Context(), []byte("/a")); err != nil {
		t.Error(err)
	}
	drivertest.CheckMetrics(t, Driver(), &drivertest.Deployment{Cluster: deployed.Cluster, Setup: setup})
	if _, err := s.Watch(t.Context(), []byte("/a/")); err == nil || !strings.Contains(err.Error(), "add K$gxen to its notify-keyspace-events") {
		t.Errorf("watch without keyspace notifications: %v", err)
	}
}
