package postgres

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

func TestVariablesAreRejectedOrReported(t *testing.T) {
	for _, c := range []struct{ variable, setting, rejected, ineffective string }{
		{variable: "PGDATA=/data", rejected: serverconfig.Directories},
		{variable: "PGPORT=5433", rejected: serverconfig.Addresses},
		{variable: "PGHOSTADDR=127.0.0.2", rejected: serverconfig.Addresses},
		{variable: "PGPASSWORD=other", rejected: serverconfig.Access},
		{variable: "PGSSLMODE=require", rejected: serverconfig.Access},
		{variable: "PGOPTIONS=-c synchronous_commit=off", ineffective: "set postgres.config.KEY"},
		{variable: "PGDATABASE=other", ineffective: "libpq"},
		{variable: "PGDATESTYLE=German", setting: "datestyle=ISO", ineffective: "postgres.config.datestyle overrides it"},
		{variable: "PGDATESTYLE=German"},
		{variable: "PG_OOM_ADJUST_VALUE=0"},
		{variable: "MALLOC_ARENA_MAX=1", setting: "fsync=off"},
		{variable: "PGPORT="},
	} {
		variable, value, _ := strings.Cut(c.variable, "=")
		setup := plannedSetup(t, 1, strings.Fields(c.setting)...)
		setup.Env = map[string]string{variable: value}
		g, err := Driver().Guarantees(t.Context(), setup)
		if (err != nil) != (c.rejected != "") || err != nil && !strings.HasSuffix(err.Error(), variable+" cannot be set: "+c.rejected) {
			t.Errorf("%s: got the error %v, want %q", c.variable, err, c.rejected)
		}
		reason := g.Ineffective["env."+variable]
		if (reason != "") != (c.ineffective != "") || !strings.Contains(reason, c.ineffective) {
			t.Errorf("%s: got the reason %q, want %q", c.variable, reason, c.ineffective)
		}
	}
}
