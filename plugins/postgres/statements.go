package postgres

import (
	"encoding/binary"

	"github.com/benchctl/benchctl/core/driver"
)

// statement identifies a prepared statement. Its parameters and results have the binary format.
type statement uint8

// statements holds the text of each statement. A connection tracks them in the bits of a uint64.
var statements []string

func declare(sql string) statement {
	statements = append(statements, sql)
	return statement(len(statements) - 1)
}

func expandStatements(setup driver.Setup) []string {
	expanded := make([]string, len(statements))
	for i, sql := range statements {
		expanded[i] = expand(setup, sql)
	}
	return expanded
}

const (
	insert     = "INSERT INTO {schema}.keys AS k (key, value) VALUES ($1, $2)"
	update     = "UPDATE {schema}.keys SET value = $2, version = version + 1"
	remove     = "DELETE FROM {schema}.keys WHERE key = $1"
	keyRange   = " FROM {schema}.keys WHERE key > $1 AND key < $2 ORDER BY key"
	ifAbsent   = " ON CONFLICT DO NOTHING"
	afterMicro = "now() + interval '1 microsecond' * "
)

// conditional declares a statement whose result is the version that `write` returns. If the write changed nothing,
// the result is the negated current version, or NULL for an absent key.
func conditional(write string) statement {
	return declare("WITH w AS (" + write + ") SELECT coalesce((SELECT * FROM w), -{schema}.version_of($1))")
}

// required declares a statement that aborts the transaction unless `step` returns a row.
func required(step string) statement {
	return declare("WITH s AS (" + step + ") SELECT {schema}.not_found() WHERE NOT EXISTS (SELECT FROM s)")
}

// expiring declares a statement that deletes a batch of a table's expired rows, and returns the microseconds until the next row expires.
func expiring(table, id, batch string) statement {
	return declare("WITH gone AS (DELETE FROM " + table + " WHERE " + id + " = ANY (ARRAY(" +
		"SELECT " + id + " FROM " + table + " WHERE expires <= now() LIMIT " + batch + " FOR UPDATE SKIP LOCKED))) " +
		"SELECT (extract(epoch FROM min(expires) - now()) * 1e6)::bigint FROM " + table)
}

var (
	sqlCreate = declare(insert + ifAbsent)
	sqlPut    = declare(insert + " ON CONFLICT (key) DO UPDATE SET value = excluded.value, version = k.version + 1")
	sqlSet    = declare(update + " WHERE key = $1")
	sqlDelete = declare(remove)
	sqlGet    = declare("SELECT value, version FROM {schema}.keys WHERE key = $1")
	sqlExists = declare("SELECT FROM {schema}.keys WHERE key = $1")
	sqlList   = declare("SELECT key" + keyRange)

	sqlBeginSnapshot = declare("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
	sqlPage          = declare("SELECT key, value" + keyRange + " LIMIT $3")
	sqlCommit        = declare("COMMIT")

	sqlUpdate        = conditional(update + " WHERE key = $1 AND version = $3 RETURNING version")
	sqlUpdateLeased  = conditional(update + ", expires = " + afterMicro + "$4::bigint WHERE key = $1 AND version = $3 RETURNING version")
	sqlDeleteVersion = conditional(remove + " AND version = $2 RETURNING 0")
	sqlCreateLeased  = declare("INSERT INTO {schema}.keys (key, value, expires) VALUES ($1, $2, " + afterMicro + "$3::bigint)" + ifAbsent)

	sqlStepCreate = declare(insert)
	sqlStepSet    = required(update + " WHERE key = $1 RETURNING 1")
	sqlStepDelete = required(remove + " RETURNING 1")
	sqlStepCheck  = required("SELECT FROM {schema}.keys WHERE key = $1 FOR KEY SHARE")

	sqlCreateEphemeral  = declare("INSERT INTO {schema}.keys (key, value, lease) VALUES ($1, $2, $3)" + ifAbsent)
	sqlCreateSequential = declare(`WITH counter AS (
		INSERT INTO {schema}.sequences AS s VALUES ($1, 1) ON CONFLICT (prefix) DO UPDATE SET last = s.last + 1 RETURNING prefix, last)
		INSERT INTO {schema}.keys (key, value, lease)
		SELECT prefix || lpad(last::text, 10, '0'), $2, nullif($3::bigint, 0) FROM counter RETURNING key`)

	sqlGrant         = declare("INSERT INTO {schema}.leases VALUES ($1, " + afterMicro + "$2::bigint)" + ifAbsent)
	sqlRenew         = declare("UPDATE {schema}.leases SET expires = " + afterMicro + "$2::bigint WHERE id = $1 AND expires > now()")
	sqlRevoke        = declare("DELETE FROM {schema}.leases WHERE id = $1")
	sqlExpireLeases  = expiring("{schema}.leases", "id", "20")
	sqlExpireKeys    = expiring("{schema}.keys", "key", "1000")
	sqlExpireWatches = declare("DELETE FROM {schema}.watches WHERE pid NOT IN (SELECT pid FROM pg_stat_get_activity(NULL))")

	sqlSubscribe   = declare("SELECT {schema}.subscribe($1)")
	sqlPassGate    = declare("SELECT pg_advisory_xact_lock({gateSpace}, {schema}.gate($1))")
	sqlUnsubscribe = declare("DELETE FROM {schema}.watches WHERE target = $1 AND pid = pg_backend_pid()")
	sqlUnlisten    = declare("UNLISTEN *")

	sqlLock   = declare("SELECT pg_advisory_lock({lockSpace}, $1)")
	sqlUnlock = declare("SELECT WHERE pg_advisory_unlock({lockSpace}, $1)")

	// Asynchronous commits may lie beyond the flushed log. Taking a transaction ID adds a commit record,
	// which makes the server flush and send everything before it.
	sqlLogPosition = declare(`SELECT CASE WHEN current_setting('synchronous_commit') <> 'off' THEN pg_current_wal_flush_lsn()
		WHEN txid_current() > 0 THEN pg_current_wal_insert_lsn() END`)
	sqlReplayed = declare("SELECT WHERE NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= $1")
)

// bigint is the buffer for a parameter of that type.
type bigint [8]byte

func (b *bigint) of(n int64) []byte { return binary.BigEndian.AppendUint64(b[:0], uint64(n)) }

func decodeBigint(column []byte) int64 { return int64(binary.BigEndian.Uint64(column)) }
