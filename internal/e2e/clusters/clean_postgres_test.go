package clusters_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/postgres"
)

func TestCleanDropsAnEmptyPostgresSchema(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, postgres.Driver())
	setup := drivertest.Deploy(t, postgres.Driver(), driver.Setup{}).Setup
	login := "benchctl:" + setup.Secret
	credentials := filepath.Join(t.TempDir(), "credentials")
	testenv.Must(t, os.WriteFile(credentials, []byte(login), 0o600))
	admin, err := pgx.Connect(t.Context(), "postgres://"+login+"@"+setup.Endpoints[0]+"/postgres?sslmode=disable")
	testenv.Must(t, err)
	defer admin.Close(t.Context())
	schema := func() (name string) {
		testenv.Must(t, admin.QueryRow(t.Context(), "SELECT coalesce(min(nspname::text), '') FROM pg_namespace WHERE nspname ~ '^benchctl_'").Scan(&name))
		return name
	}

	// The key keeps Close from dropping the schema.
	setup.External = true
	setup.Options["credentials"] = credentials
	store, err := postgres.Driver().Open(t.Context(), setup)
	testenv.Must(t, err)
	session, err := store.Session(t.Context(), 0)
	testenv.Must(t, err)
	testenv.Must(t, errors.Join(session.Create(t.Context(), []byte("/benchctl/a"), nil), session.Close(), store.Close()))
	_, err = admin.Exec(t.Context(), "DELETE FROM "+schema()+".keys")
	testenv.Must(t, err)

	for _, flag := range []string{"--remove=false", "--remove"} {
		s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"),
			"clean", flag, "--store", "postgres", "--endpoints", setup.Endpoints[0], "--option", "postgres.credentials="+credentials)
		s.Ends(flag, cmdenv.ExitDone)
		if strings.Contains(s.Stderr.String(), "unused objects") != (flag == "--remove") {
			t.Errorf("standard error with %s:\n%s", flag, &s.Stderr)
		}
		if left := schema(); (left == "") != (flag == "--remove") {
			t.Errorf("the schema after %s: %q", flag, left)
		}
	}
}
