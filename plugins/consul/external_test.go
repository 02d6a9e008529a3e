package consul

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// token is the cluster's ACL management token.
const token = "5a4f0b1e-6f0a-4f39-9d8c-2d4f5c0f7a11"

// protected returns a driver whose agents require TLS and an ACL token.
func protected(files drivertest.Certificates) drivertest.Provisioned {
	return drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			var config map[string]any
			if err := json.Unmarshal([]byte(nodes[i].Files["consul.json"]), &config); err != nil {
				return nil, err
			}
			ports := config["ports"].(map[string]any)
			ports["http"], ports["https"] = -1, ports["http"]
			config["ca_file"], config["cert_file"], config["key_file"] = files.CA, files.Certificate, files.Key
			config["verify_incoming_https"] = true
			config["session_ttl_min"] = "7s"
			config["acl"] = map[string]any{"enabled": true, "default_policy": "deny", "tokens": map[string]string{"master": token}}
			text, err := json.Marshal(config)
			if err != nil {
				return nil, err
			}
			nodes[i].Files["consul.json"] = string(text)
			// The leader creates the token some time after its election.
			withToken := strings.NewReplacer("http:", "https:", "/status/leader", "/acl/token/self?token="+token)
			nodes[i].Ready.Address = withToken.Replace(nodes[i].Ready.Address)
			nodes[i].Ready.Expect = "global-management"
			nodes[i].Ready.TLS = driver.Files{CA: files.CA, Certificate: files.Certificate, Key: files.Key}
		}
		return nodes, err
	}}
}

func TestTLSAndACLs(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	files, others := drivertest.NewCertificates(t), drivertest.NewCertificates(t)
	deployed := drivertest.Deploy(t, protected(files), driver.Setup{})
	secret := filepath.Join(t.TempDir(), "credentials")
	with := func(certificates drivertest.Certificates, token string) driver.Setup {
		if err := os.WriteFile(secret, []byte(token), 0o600); err != nil {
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
		"see the option consul.credentials":                                 func() driver.Setup { return with(files, "wrong") },
		"see the options consul.tls-ca, consul.tls-cert and consul.tls-key": func() driver.Setup { return with(others, token) },
	} {
		_, err := Driver().Open(t.Context(), setup())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
		t.Log(err)
	}
	if _, err := Driver().Guarantees(t.Context(), with(files, "wrong")); !driver.IsRefused(err) {
		t.Errorf("a dry run with a wrong token: %v", err)
	}
	setup := with(files, token)
	setup.Endpoints = []string{"https://" + setup.Endpoints[0] + "/"}
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Durability != driver.DurableFsync {
		t.Errorf("guarantees = %+v, %v; want fsync durability", g, err)
	}
	store, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	if version, err := store.(driver.Versioner).Version(t.Context()); err != nil || !strings.HasPrefix(version, "Consul 1.") {
		t.Errorf("version %q: %v", version, err)
	}
	opened, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	s := opened.(*session)
	for range 2 {
		if _, err := s.CreateSequential(t.Context(), []byte("/a/n-"), nil); err != nil {
			t.Error(err)
		}
	}
	if err := store.(driver.Cleaner).Clean(t.Context(), []byte("/a/")); err != nil {
		t.Error(err)
	}
	if keys, err := s.List(t.Context(), []byte("/")); err != nil || len(keys) > 0 {
		t.Errorf("keys left after clean: %v, %v", keys, err)
	}
	t.Run("least privilege", func(t *testing.T) { leastPrivilege(t, setup) })
}

// In development mode an agent keeps its log in memory, and the guarantees must say so.
func TestDevModeIsNotDurable(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	dev := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i, place := range places {
			nodes[i].Command = []string{nodes[i].Command[0], "agent", "-dev", "-config-file=dev.json"}
			nodes[i].Files["dev.json"] = fmt.Sprintf(`{"bind_addr": "127.0.0.1", "ports": {"http": %d, "server": %d, "serf_lan": %d, "serf_wan": -1, "dns": -1, "grpc": -1}}`,
				place.Ports[portHTTP], place.Ports[portServer], place.Ports[portGossip])
		}
		return nodes, err
	}}
	setup := drivertest.Deploy(t, dev, driver.Setup{}).Setup
	setup.External = true
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Durability != driver.DurableMemory {
		t.Errorf("guarantees = %+v, %v; want memory durability", g, err)
	}
}

func TestTokenForms(t *testing.T) {
	for text, accepted := range map[string]bool{
		token:                     true,
		token + "\r\n":            true,
		"token:" + token:          true,
		"token:":                  false,
		"Bearer " + token:         false,
		token + "\nAccessorID: 1": false,
	} {
		t.Setenv(driver.CredentialsVariable(name), text)
		s, err := newStore(driver.Setup{External: true})
		if (err == nil) != accepted || accepted && s.token != "X-Consul-Token: "+token+"\r\n" || strings.Contains(fmt.Sprint(err), token) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
