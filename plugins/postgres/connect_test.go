package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestEndpointForms(t *testing.T) {
	t.Setenv(driver.CredentialsVariable(name), "")
	for endpoints, want := range map[string]string{
		"db.example:6000":          "postgres@db.example:6000/postgres unverified",
		"db.example":               "postgres@db.example:5432/postgres unverified",
		"postgresql://[::1]:6000/": "postgres@::1:6000/postgres unverified",
		"postgres://me%40corp@db/my%20app?sslmode=require":     "me@corp@db:5432/my app unverified, required",
		"postgres://db?user=me&dbname=app&sslmode=verify-full": "me@db:5432/app verified, required",
		"postgres://db?sslmode=require&sslrootcert=system":     "postgres@db:5432/postgres verified, required",
		"postgres://me@a:1,b:2/app?sslmode=disable":            "me@a:1/app plain, required",
		"postgres://db?connect_timeout=3&sslmode=prefer":       "postgres@db:5432/postgres unverified",

		"":                                       "",
		":6000":                                  "",
		"db.example:70000":                       "",
		"/run/postgresql:6000":                   "",
		"unix:///run/postgresql":                 "",
		"http://db.example:6000":                 "",
		"postgres://":                            "",
		"postgres://a/app,postgres://b/other":    "",
		"postgres://db?sslmode=allow":            "",
		"postgres://db?sslpassword=hunter2":      "",
		"postgres://me:hunter2@db.example:6000":  "",
		"postgres://db.example?password=hunter2": "",
		"host=db.example password=hunter2":       "",
	} {
		got, err := describeLogin(driver.Setup{External: true, Endpoints: strings.Split(endpoints, ",")})
		if got != want || err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %q and the error %v, want %q", endpoints, got, err, want)
		}
	}
}

// describeLogin describes the connection to the first endpoint.
func describeLogin(setup driver.Setup) (string, error) {
	setup, err := withURLOptions(setup)
	if err != nil {
		return "", err
	}
	c, err := connConfig(setup, setup.Endpoints[0])
	if err != nil {
		return "", err
	}
	transport := "plain"
	if c.TLSConfig != nil {
		transport = map[bool]string{true: "unverified", false: "verified"}[c.TLSConfig.InsecureSkipVerify]
	}
	if !prefersTLS(setup) {
		transport += ", required"
	}
	return fmt.Sprintf("%s@%s:%d/%s %s", c.User, c.Host, c.Port, c.Database, transport), nil
}

func TestAURLMustAgreeWithTheOptions(t *testing.T) {
	t.Setenv(driver.CredentialsVariable(name), "me:secret")
	for endpoint, agrees := range map[string]bool{
		"postgres://me@db/app?sslmode=require": true,
		"postgres://you@db":                    false,
		"postgres://db/other":                  false,
		"postgres://db?sslmode=disable":        false,
	} {
		options := map[string]string{"database": "app", "tls": "true"}
		got, err := describeLogin(driver.Setup{External: true, Endpoints: []string{endpoint}, Options: options})
		if (err == nil) != agrees || agrees && got != "me@db:5432/app verified, required" {
			t.Errorf("%s: %q, %v", endpoint, got, err)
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
