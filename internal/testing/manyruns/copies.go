package manyruns

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"
	"uuid"

	_ "github.com/mattn/go-sqlite3" // the driver "sqlite3"
)

const (
	repeats    = 6  // per combination in an experiment
	machines   = 3  // used one after another
	interval   = 26 // hours from one experiment to the next
	recentRuns = 500
)

// writeCopies adds randomly varied copies of the originals, in a series of experiments
// that ends at the current time.
func writeCopies(ctx context.Context, path string, rng *rand.Rand, originals []original, runs int) (err error) {
	db, err := sql.Open("sqlite3", "file:"+path+"?mode=rw&_foreign_keys=true&_synchronous=off")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	db.SetMaxOpenConns(1)
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if err := plan(ctx, tx, rng, originals, runs); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	if err := multiply(ctx, tx); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}

// plan creates the temporary table `copies`. The table has a row for each new run, with
// the values that differ from the original.
func plan(ctx context.Context, tx *sql.Tx, rng *rand.Rand, originals []original, runs int) error {
	_, err := tx.ExecContext(ctx, `
		create temp table begun (id integer primary key, uid text, load integer, created_at text);
		create temp table copies (id integer primary key, uid text, original integer, experiment integer, position integer, repeat integer,
			state text, error text, warnings text, started_at text, ended_at text, zero_unix_ns integer, environment integer, faster real, recent integer)`)
	if err != nil {
		return err
	}
	byLoad := map[int][]original{}
	for _, o := range originals {
		byLoad[o.load] = append(byLoad[o.load], o)
	}
	size := len(byLoad[0]) * repeats
	count := (runs + size - 1) / size
	insert, err := tx.PrepareContext(ctx, "insert into copies values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
	if err != nil {
		return err
	}
	defer insert.Close()
	id, made := int64(len(originals)), 0
	for e := range count {
		load := e % len(loads)
		experiment := int64(len(loads) + e + 1)
		began := time.Now().Add(-time.Duration(count-e) * interval * time.Hour).UTC()
		uid := uuid.NewV7().String()
		if _, err := tx.ExecContext(ctx, "insert into begun values (?, ?, ?, ?)", experiment, uid, load, stamp(began)); err != nil {
			return err
		}
		combinations := byLoad[load]
		for position := range min(size, runs-made) {
			id, made = id+1, made+1
			started := began.Add(time.Duration(position) * 9 * time.Second)
			state := "complete"
			failure := any(nil)
			warnings := "[]"
			switch chance := rng.IntN(100); {
			case chance < 2:
				state, failure = "failed", "node node-1 ended before it served (exit status 1)"
			case chance < 3:
				state = "interrupted"
			case chance < 12:
				warnings = `["load generator and nodes together used all of the machine's 8 cores: the throughput is what the machine gives them"]`
			}
			// Each machine has a different speed, and each run has random noise.
			faster := (1 + 0.1*float64(e*machines/count)) * math.Exp(0.04*rng.NormFloat64())
			uid := uuid.NewV7().String()
			original := combinations[position%len(combinations)].id
			machine := 1 + e*machines/count
			recent := made > runs-recentRuns
			_, err := insert.ExecContext(ctx, id, uid, original, experiment, position, position/len(combinations),
				state, failure, warnings, stamp(started), stamp(started.Add(7*time.Second)), started.UnixNano(), machine, faster, recent)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// multiply copies the rows of the originals. Columns that it does not name are copied
// unchanged.
func multiply(ctx context.Context, tx *sql.Tx) error {
	inTime := func(columns string) map[string]string { // scales durations by the machine's speed
		others := map[string]string{"run_id": "c.id"}
		for name := range strings.FieldsSeq(columns) {
			others[name] = fmt.Sprintf("cast(t.%s / c.faster as integer)", name)
		}
		return others
	}
	summaries := inTime("mean_ns p50_ns p90_ns p95_ns p99_ns p999_ns max_ns " +
		"service_mean_ns service_p50_ns service_p90_ns service_p95_ns service_p99_ns service_p999_ns service_max_ns")
	summaries["seconds"] = "t.seconds / c.faster"
	summaries["throughput"] = "t.throughput * c.faster"
	summaries["throughput_per_thread"] = "t.throughput_per_thread * c.faster"
	run := map[string]string{}
	for name := range strings.FieldsSeq("id uid experiment position repeat state error warnings started_at ended_at zero_unix_ns environment") {
		run[name] = "c." + name
	}
	run["seal"] = "null" // the original's seal does not match a copy
	for _, step := range []struct {
		table, from string
		others      map[string]string
	}{
		{"environments", "environments t, (select 2 as id union select 3) c where t.id = 1",
			map[string]string{"id": "c.id", "memory_bytes": "t.memory_bytes * c.id"}},
		{"experiments", "begun c join experiments t on t.id = c.load + 1", map[string]string{"id": "c.id", "uid": "c.uid", "created_at": "c.created_at"}},
		{"runs", "copies c join runs t on t.id = c.original", run},
		{"phases", "copies c join phases t on t.run_id = c.original",
			map[string]string{"run_id": "c.id", "samples": "case c.state when 'failed' then 0 else t.samples end"}},
		{"summaries", "copies c join summaries t on t.run_id = c.original where c.state != 'failed' order by c.id, t.rowid", summaries},
		{"verdicts", "copies c join verdicts t on t.run_id = c.original where c.state = 'complete'", map[string]string{"run_id": "c.id"}},
		{"node_seconds", "copies c join node_seconds t on t.run_id = c.original", map[string]string{"run_id": "c.id"}},
		{"thread_seconds", "copies c join thread_seconds t on t.run_id = c.original where c.recent and c.state != 'failed'",
			inTime("mean_ns p50_ns p99_ns max_ns")},
	} {
		rows, err := tx.QueryContext(ctx, "select name from pragma_table_info(?)", step.table)
		if err != nil {
			return err
		}
		var names, values []string
		for rows.Next() {
			var name string
			if err := rows.Scan(&name); err != nil {
				return errors.Join(err, rows.Close())
			}
			value, other := step.others[name]
			if !other {
				value = "t." + name
			}
			names, values = append(names, name), append(values, value)
		}
		if err := rows.Err(); err != nil {
			return err
		}
		statement := fmt.Sprintf("insert into %s (%s) select %s from %s", step.table, strings.Join(names, ", "), strings.Join(values, ", "), step.from)
		_, err = tx.ExecContext(ctx, statement)
		if err != nil {
			return fmt.Errorf("multiply %s: %w", step.table, err)
		}
	}
	return nil
}
