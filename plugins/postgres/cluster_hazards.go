package postgres

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// LostMembers returns the standbys that the primary expects, but that are not connected. A slot does not
// tell a standby from an archiver such as pg_receivewal, and in both cases the load's WAL can fill the disk.
func (s *store) LostMembers(ctx context.Context) (lost []string, err error) {
	found, err := survey(ctx, s.setup)
	if err != nil {
		return nil, err
	}
	for _, name := range found.absentStandbys() {
		lost = append(lost, "the synchronous standby "+name)
	}
	err = visit(ctx, s.setup, s.primary(), func(conn *pgx.Conn) error {
		slots, err := slotNames(ctx, conn, "slot_type = 'physical' AND NOT active AND restart_lsn IS NOT NULL")
		for _, slot := range slots {
			lost = append(lost, "the standby or WAL archiver for which the inactive slot "+slot+" retains WAL")
		}
		return err
	})
	return lost, err
}

// absentStandbys returns the entries of synchronous_standby_names that are neither connected nor the primary itself.
// All servers may share one list.
func (t topology) absentStandbys() (absent []string) {
	present := append([]string{"*", t.primary.name}, t.primary.senders...)
	entries := standbyEntries(t.primary.settings[standbyNames])
	for _, listed := range entries {
		if !containsName(present, listed) {
			absent = append(absent, listed)
		}
	}
	if len(absent) == 1 && !containsName(entries, t.primary.name) && t.namesInstance(absent[0]) {
		return nil
	}
	return absent
}

// namesInstance reports whether the servers share a cluster_name, and are named with it and a number, as in CloudNativePG.
// The primary then does not know its own name, so it is the one listed instance that is not connected.
func (t topology) namesInstance(name string) bool {
	cluster := t.primary.settings[clusterName]
	instance := regexp.MustCompile(`(?i)^` + regexp.QuoteMeta(cluster) + `[-_]?\d+$`)
	hasOwnName := func(standby serverState) bool { return standby.settings[clusterName] != cluster }
	return cluster != "" && instance.MatchString(name) &&
		slices.ContainsFunc(t.primary.senders, instance.MatchString) && !slices.ContainsFunc(t.standbys, hasOwnName)
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

func slotNames(ctx context.Context, conn *pgx.Conn, condition string) (names []string, err error) {
	err = conn.QueryRow(ctx, "SELECT array_agg(slot_name::text ORDER BY slot_name) FROM pg_replication_slots WHERE "+condition).Scan(&names)
	if err != nil {
		return nil, fmt.Errorf("read the replication slots: %w", err)
	}
	return names, nil
}

// Hazards examines the standbys too, because they can have logical slots, and may serve the reads.
func (s *store) Hazards(ctx context.Context) (hazards []driver.Hazard, err error) {
	found, err := survey(ctx, s.setup)
	if err != nil {
		return nil, err
	}
	for _, server := range append([]serverState{found.primary}, found.standbys...) {
		err := visit(ctx, s.setup, server.endpoint, func(conn *pgx.Conn) error {
			slots, err := slotNames(ctx, conn, "slot_type = 'logical' AND database = current_database()")
			if err != nil {
				return err
			}
			for _, slot := range slots {
				reason := fmt.Sprintf("the logical replication slot %s would receive benchctl's rows", slot)
				hazards = append(hazards, driver.Hazard{Kind: driver.HazardLogicalReplication, Reason: reason, OnlyWrites: true})
			}
			if server.standby && !readsStandbys(s.setup) {
				return nil
			}
			var settings map[string]string // of this session, so with those of the role and the database
			err = conn.QueryRow(ctx, "SELECT json_object_agg(name, setting) FROM pg_settings WHERE name ~ 'log|debug|^auto_explain'").Scan(&settings)
			if err != nil {
				return fmt.Errorf("read the logging settings: %w", err)
			}
			hazards = append(hazards, loggingHazards(server.endpoint, settings)...)
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", server.endpoint, err)
		}
	}
	return hazards, nil
}

// statementLoggers lists the values of settings that log statements however fast they are. The first match of a setting counts.
var statementLoggers = []struct {
	setting    string
	values     *regexp.Regexp
	sampleRate string // a setting whose value 0 turns this one off
	onlyWrites bool
}{
	{setting: "log_statement", values: regexp.MustCompile(`^all$`)},
	{setting: "log_statement", values: regexp.MustCompile(`^mod$`), onlyWrites: true},
	{setting: "log_duration", values: isOn},
	{setting: "log_min_duration_statement", values: isZero},
	{setting: "log_min_duration_sample", values: isZero, sampleRate: "log_statement_sample_rate"},
	{setting: "log_transaction_sample_rate", values: regexp.MustCompile(`[1-9]`)},
	{setting: "log_statement_stats", values: isOn},
	{setting: "log_parser_stats", values: isOn},
	{setting: "log_planner_stats", values: isOn},
	{setting: "log_executor_stats", values: isOn},
	{setting: "log_min_messages", values: regexp.MustCompile(`^debug[2-5]?$`)},
	{setting: "debug_print_plan", values: isOn},
	{setting: "auto_explain.log_min_duration", values: isZero, sampleRate: "auto_explain.sample_rate"},
	{setting: "pgaudit.log", values: regexp.MustCompile(`(?i)(^|,)\s*(all|read)\b`)},
	{setting: "pgaudit.log", values: regexp.MustCompile(`(?i)(^|,)\s*write\b`), onlyWrites: true},
}

var (
	isOn   = regexp.MustCompile(`^on$`)
	isZero = regexp.MustCompile(`^0$`)
)

// loggingHazards returns a hazard for each of a server's settings that logs the statements of a load.
func loggingHazards(endpoint string, settings map[string]string) (hazards []driver.Hazard) {
	matched := map[string]bool{}
	for _, logger := range statementLoggers {
		value := settings[logger.setting]
		if matched[logger.setting] || !logger.values.MatchString(value) || settings[logger.sampleRate] == "0" {
			continue
		}
		matched[logger.setting] = true
		reason := fmt.Sprintf("%s would log benchctl's statements (%s=%s), which can fill its disk", endpoint, logger.setting, value)
		hazards = append(hazards, driver.Hazard{Kind: driver.HazardStatementLogging, Reason: reason, OnlyWrites: logger.onlyWrites})
	}
	return hazards
}
