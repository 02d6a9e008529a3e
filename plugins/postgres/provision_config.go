package postgres

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// serverConfig is the family of options that become lines of postgresql.conf.
var serverConfig = serverconfig.Family{Store: name, Option: "config.*", CheckValue: checkSetting, Refused: []serverconfig.Refusal{
	serverconfig.UpperCase,
	serverconfig.Refuse(serverconfig.Addresses, `listen_addresses|port|unix_socket_.*|bonjour.*`),
	serverconfig.Refuse(serverconfig.Access, `ssl.*|krb_.*|hba_file|ident_file|password_encryption`),
	serverconfig.Refuse(serverconfig.Directories, `.*_(directory|file|filename)|logging_collector|log_destination|.*_tablespaces?`),
	serverconfig.Refuse(serverconfig.Membership, `primary_.*|synchronous_standby_names|hot_standby|recovery_target.*`),
	serverconfig.Refuse(serverconfig.Outside, `include.*|.*_command|archive_.*|.*_libraries|.*_path|jit_provider|syslog_.*`),
	serverconfig.Refuse("a killed server would leave its shared memory behind", `(dynamic_)?shared_memory_type`),
	serverconfig.Refuse("the driver needs the warning about a commit that has not reached the standbys", `client_min_messages`),
	serverconfig.Refuse("the driver needs its triggers for watches and leases", `session_replication_role`),
}}

var settingName = regexp.MustCompile(`^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)*$`)

// checkSetting rejects the values from which no guarantee could be derived. The server checks the others when it starts.
func checkSetting(key, value string) error {
	value = unquote(value)
	var want string
	switch {
	case !settingName.MatchString(key):
		return fmt.Errorf("invalid setting postgres.config.%s: write its name as in postgresql.conf, with underscores", key)
	case key == synchronousCommit && commitLevel(value) == "":
		want = "on, off, local, remote_write or remote_apply"
	case (key == "fsync" || key == fullPageWrites) && switchValue(value) == "":
		want = "on or off"
	case key == walWriterDelay && milliseconds(value) == 0:
		want = "a time from 1ms to 10s"
	default:
		return nil
	}
	return fmt.Errorf("invalid postgres.config.%s %q: want %s", key, value, want)
}

// unquote accepts a value as it is written in postgresql.conf.
func unquote(value string) string {
	if len(value) > 1 && value[0] == '\'' && value[len(value)-1] == '\'' {
		return strings.ReplaceAll(value[1:len(value)-1], "''", "'")
	}
	return value
}

// plannedSettings returns the settings that all deployed servers have.
func plannedSettings(setup driver.Setup) map[string]string {
	settings := map[string]string{
		"fsync":           on,
		synchronousCommit: on,
		fullPageWrites:    on,
		walWriterDelay:    "200ms",
		"shared_buffers":  fmt.Sprintf("%dkB", sharedBuffers(setup)>>10),
		// The process of a connection outlives it, for long if its client timed out during a fault.
		"max_connections": strconv.Itoa(100 + 2*setup.PeakConnections),
		// A new standby needs two senders while it copies the primary.
		"max_wal_senders": strconv.Itoa(max(10, 2*setup.Nodes)),
		// A crash, or a process that was killed for memory, must show as the end of its node.
		"restart_after_crash": off,
		standbyNames:          majorityOf(setup.Nodes),
	}
	maps.Copy(settings, serverConfig.Literals(setup, unquote))
	return settings
}

// sharedBuffers returns PostgreSQL's usual 128 MiB, or the quarter of a memory limit that its manual recommends.
func sharedBuffers(setup driver.Setup) int64 {
	const usual = 128 << 20
	limit := setup.MemoryLimit()
	if limit == 0 {
		return usual
	}
	return min(usual, limit/4)
}

// majorityOf returns the synchronous_standby_names with which a majority of the nodes holds each
// commit. It lists the standbys, because * would also let a running pg_basebackup acknowledge.
func majorityOf(nodes int) string {
	if nodes < 2 {
		return ""
	}
	var names []string
	for i := 1; i < nodes; i++ {
		names = append(names, standbyName(i))
	}
	return fmt.Sprintf("ANY %d (%s)", nodes/2, strings.Join(names, ", "))
}

func formatSettings(settings map[string]string) string {
	escape := strings.NewReplacer(`\`, `\\`, `'`, `''`)
	var file strings.Builder
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		fmt.Fprintf(&file, "%s = '%s'\n", key, escape.Replace(settings[key]))
	}
	return file.String()
}

// InspectDurability implements driver.DurabilityInspector.
func (postgres) InspectDurability(ctx context.Context, setup driver.Setup) (g driver.Guarantees, err error) {
	settings, err := queryPrimary(ctx, setup, "SELECT name, setting FROM pg_settings")
	if err != nil {
		return g, err
	}
	g = durabilityOf(settings, setup.Nodes)
	g.Notes = nil
	return g, nil
}

// InspectServers implements driver.ServerInspector. It compares only numbers and overridden settings, because a
// server respells the words in its configuration file. It reads a number without a unit if the user gave it without one.
func (postgres) InspectServers(ctx context.Context, setup driver.Setup) (state driver.ServerState) {
	var withoutUnit []string
	for key, value := range serverConfig.Literals(setup, unquote) {
		if strings.Trim(value, "0123456789.") == "" {
			withoutUnit = append(withoutUnit, strings.ToLower(key))
		}
	}
	effective, err := queryPrimary(ctx, setup, `SELECT name, CASE WHEN name = ANY($1) THEN setting ELSE current_setting(name) END
		FROM pg_settings WHERE vartype IN ('integer', 'real') OR source <> 'configuration file'`, withoutUnit)
	if err == nil {
		state.Ignored = serverConfig.Ignored(setup, effective)
	}
	return state
}

// queryPrimary returns the result of a query for names and values.
func queryPrimary(ctx context.Context, setup driver.Setup, query string, args ...any) (map[string]string, error) {
	values := map[string]string{}
	return values, visitPrimary(ctx, setup, func(conn *pgx.Conn) error {
		rows, _ := conn.Query(ctx, query, args...) // the rows hold the error
		var key, value string
		_, err := pgx.ForEachRow(rows, []any{&key, &value}, func() error {
			values[key] = value
			return nil
		})
		return err
	})
}
