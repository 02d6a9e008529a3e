package postgres

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// serverVariables lists the variables that the user cannot set. They include libpq's, because a standby is a client of its primary.
var serverVariables = serverconfig.Family{Store: name, Refused: []serverconfig.Refusal{
	serverconfig.Refuse(serverconfig.Addresses, `PG(PORT|HOST|HOSTADDR|SERVICE|SERVICEFILE)`),
	serverconfig.Refuse(serverconfig.Directories, `PGDATA`),
	serverconfig.Refuse(serverconfig.Access, `PG(USER|PASSWORD|PASSFILE|CHANNELBINDING|(SSL|GSS|KRB|REQUIRE).*)`),
}}

// clientVariable matches libpq's other variables, except for those in settingOfVariable.
var clientVariable = regexp.MustCompile(`^PG(OPTIONS|APPNAME|DATABASE|CONNECT_TIMEOUT|TZ|GEQO|TARGETSESSIONATTRS|LOADBALANCEHOSTS|M(IN|AX)PROTOCOLVERSION)$`)

// settingOfVariable names the settings whose default a server takes from a variable.
var settingOfVariable = map[string]string{"PGDATESTYLE": "datestyle", "PGCLIENTENCODING": "client_encoding"}

// declareVariables rejects the variables that would change what benchctl manages, and records those that do not take effect.
func declareVariables(g *driver.Guarantees, setup driver.Setup) error {
	for _, variable := range slices.Sorted(maps.Keys(setup.Env)) {
		reason := serverVariables.Reason(variable)
		setting := settingOfVariable[variable]
		switch {
		case setup.Env[variable] == "":
		case reason != "":
			return fmt.Errorf("the variable %s cannot be set: %s", variable, reason)
		case clientVariable.MatchString(variable):
			g.Ineffective["env."+variable] = "only libpq's clients read it, and the load does not use libpq; set postgres.config.KEY instead"
		case serverConfig.Value(setup, setting) != "":
			g.Ineffective["env."+variable] = "postgres.config." + setting + " overrides it"
		}
	}
	return nil
}
