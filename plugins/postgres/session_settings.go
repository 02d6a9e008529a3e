package postgres

import (
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

const isolationLevel = "default_transaction_isolation"

// sessionDefaults override what a server, a database or a role may have set.
var sessionDefaults = []struct{ name, value string }{
	// The driver has its own timeouts, and the server's would end waits and watches.
	{"statement_timeout", "0"},
	{"lock_timeout", "0"},
	{"idle_session_timeout", "0"},
	{"idle_in_transaction_session_timeout", "0"},
	{"transaction_timeout", "0"},
	{"exit_on_error", off},
	{isolationLevel, "read committed"},
	// A plan that is made while a table is small must still scan the index once the table has grown. A bitmap
	// scan would never mark the entries of dead rows, and so would read them again for every list.
	{"plan_cache_mode", "force_generic_plan"},
	{"enable_seqscan", off},
	{"enable_bitmapscan", off},
	{"jit", off},
	// The driver cannot work without these, so serverConfig refuses them. Only a privileged role can set the second.
	{"client_min_messages", "warning"},
	{"session_replication_role", "origin"},
}

// settingsQuery returns the statement that applies the sessionDefaults, except for those in `kept`. It skips
// a setting that the server's version lacks, or that already has its value.
func settingsQuery(kept map[string]string) string {
	var rows []string
	for _, setting := range sessionDefaults {
		if kept[setting.name] == "" {
			rows = append(rows, fmt.Sprintf("('%s', '%s')", setting.name, setting.value))
		}
	}
	return "SELECT set_config(name, value, false) FROM (VALUES " + strings.Join(rows, ", ") + ") s (name, value) WHERE current_setting(name, true) <> value"
}

// ownSettings is for the connections that execute no operations: those that listen, keep house or clean up.
var ownSettings = settingsQuery(nil)

// sessionSettings is for the connections that execute a workload's operations. They keep the user's settings.
func sessionSettings(setup driver.Setup) string {
	return settingsQuery(serverConfig.Literals(setup, unquote))
}

// checkIsolation rejects a level with which the primary would silently serve the reads that are meant for standbys.
func checkIsolation(setup driver.Setup) error {
	if readsStandbys(setup) && strings.EqualFold(unquote(serverConfig.Value(setup, isolationLevel)), "serializable") {
		return errors.New("standbys serve no serializable reads: omit postgres.config." + isolationLevel + ", or choose another read mode")
	}
	return nil
}
