package postgres

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestEndpointForms(t *testing.T) {
	for endpoint, want := range map[string]string{
		"db.example:6000":                        "db.example",
		"postgres://db.example:6000":             "db.example",
		"postgresql://[::1]:6000/":               "::1",
		"":                                       "",
		":6000":                                  "",
		"db.example":                             "",
		"db.example:70000":                       "",
		"/run/postgresql:6000":                   "",
		"unix:///run/postgresql":                 "",
		"http://db.example:6000":                 "",
		"postgres://":                            "",
		"postgres://db.example:6000/app":         "",
		"postgres://me:hunter2@db.example:6000":  "",
		"postgres://db.example?password=hunter2": "",
		"host=db.example password=hunter2":       "",
	} {
		config, err := connConfig(driver.Setup{External: true}, endpoint)
		switch {
		case want == "" && (err == nil || strings.Contains(err.Error(), "hunter2")):
			t.Errorf("%q: error %v", endpoint, err)
		case want != "" && (err != nil || config.Host != want || config.Port != 6000):
			t.Errorf("%q: %+v, %v", endpoint, config, err)
		}
	}
}

func TestDatabaseNeedsAnExistingServer(t *testing.T) {
	options := map[string]string{databaseOption.Name: "app"}
	if checkDatabase(driver.Setup{Options: options}) == nil || checkDatabase(driver.Setup{Options: options, External: true}) != nil {
		t.Error("the option is accepted for a deployed server, or rejected for an existing one")
	}
}

func TestEnvironmentDoesNotRedirect(t *testing.T) {
	passwords := filepath.Join(t.TempDir(), "pgpass")
	err := os.WriteFile(passwords, []byte("*:*:*:*:ambient\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PGPASSFILE", passwords)
	t.Setenv(driver.CredentialsVariable(name), "")
	for variable := range strings.FieldsSeq("HOST PORT DATABASE USER PASSWORD APPNAME CONNECT_TIMEOUT SSLMODE SSLKEY SSLCERT SSLCERTMODE " +
		"SSLROOTCERT SSLNEGOTIATION TARGETSESSIONATTRS TZ OPTIONS MINPROTOCOLVERSION MAXPROTOCOLVERSION CHANNELBINDING REQUIREAUTH") {
		t.Setenv("PG"+variable, "ambient,other")
	}
	c, err := connConfig(driver.Setup{External: true}, "db.example:6000")
	if err != nil {
		t.Fatal(err)
	}
	redirected := c.Host != "db.example" || len(c.Fallbacks) > 0 || c.Database != "postgres" || c.User != "postgres"
	certified := c.TLSConfig.RootCAs != nil || len(c.TLSConfig.Certificates) > 0
	if redirected || certified || c.Password != "" || c.RuntimeParams["options"] != "" {
		t.Errorf("%+v", c.Config)
	}
}
