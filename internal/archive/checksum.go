package archive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"database/sql/driver"
	"encoding/binary"
	"encoding/hex"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
)

// The seal is a run's checksum. When a run ends, runs.seal receives a digest of the run's
// rows in each table, so that later modifications can be detected. The seal excludes ids
// that are local to one file and columns that may legitimately change.
// migrations/README.md describes the computation.

// part is a table that seals cover.
type part struct {
	table   string
	rows    string   // SQL that selects the rows of run ?1, in the order that readers expect; it begins with the key column
	shared  bool     // other runs refer to the same rows
	pruned  bool     // Prune deletes the rows
	but     []string // columns excluded from the seal
	columns string   // select list; empty means all columns
}

// parts lists the tables in the order of their digests in a seal. Rows refer only to
// earlier tables.
var parts = []part{
	{table: "environments", rows: "id = (select environment from runs where id = ?1)", shared: true, but: []string{"id"}},
	// The source column is excluded, because an archive keeps only the first source text
	// of equivalent workloads.
	{table: "workloads", rows: "sha256 = (select workload_sha256 from runs where id = ?1)", shared: true, but: []string{"source"}},
	{table: "experiments", rows: "id = (select experiment from runs where id = ?1)", shared: true, but: []string{"id", "owner", "extension"}},
	{table: "runs", rows: "id = ?1", but: []string{"id", "experiment", "environment", "seal", "pruned_at"}, columns: "*, " + plannedRunSQL + " as planned"},
	{table: "phases", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "summaries", rows: "run_id = ?1 order by rowid", but: []string{"run_id"}},
	{table: "thread_seconds", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "node_seconds", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "failures", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "events", rows: "run_id = ?1", but: []string{"run_id", "id"}},
	{table: "verdicts", rows: "run_id = ?1 order by rowid", but: []string{"run_id"}},
	// The first bytes hold the chunk's checksum.
	{table: "chunks", rows: "run_id = ?1", pruned: true, columns: "phase, thread, first, count, substr(data, 1, 5) as data"},
	{table: "faults", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "hosts", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "clocks", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "client_groups", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "group_summaries", rows: "run_id = ?1 order by rowid", but: []string{"run_id"}},
	{table: "server_metrics", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "server_seconds", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "server_phases", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "server_scrapes", rows: "run_id = ?1", but: []string{"run_id"}},
	{table: "profiles", rows: "run_id = ?1", but: []string{"run_id"}, pruned: true},
	{table: "phase_values", rows: "run_id = ?1", but: []string{"run_id"}},
}

// firstParts is the number of parts that a seal had in schema 7, the first schema with
// seals.
const firstParts = 12

// digits is the number of hex digits per part in a seal.
const digits = 16

// seal stores a run's digests. All of the run's rows must have been written.
func seal(ctx context.Context, tx *sql.Tx, run int64, counted tally) error {
	digests := make([]uint64, len(parts))
	for i, p := range parts {
		digest, err := p.digest(ctx, tx, run, counted)
		if err != nil {
			return err
		}
		digests[i] = digest
	}
	return storeSeal(ctx, tx, run, digests)
}

func storeSeal(ctx context.Context, tx *sql.Tx, run int64, digests []uint64) error {
	data, err := binary.Append(nil, binary.BigEndian, digests)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "update runs set seal = ? where id = ?", hex.EncodeToString(data), run)
	return err
}

// sealFrom is like seal for all runs from the id `first` on, and reads each table only once.
func sealFrom(ctx context.Context, tx *sql.Tx, first int64) error {
	const query = "select id, min(id) over (partition by experiment, environment, workload_sha256) from runs where id >= ? order by id"
	rows, err := tx.QueryContext(ctx, query, first)
	if err != nil {
		return err
	}
	type run struct{ id, like int64 } // the run `like` has the same shared rows
	runs, err := collect(rows, func(r *run) error { return readRow(rows, &r.id, &r.like) })
	if err != nil {
		return err
	}
	digests := map[int64][]uint64{}
	for _, r := range runs {
		digests[r.id] = make([]uint64, len(parts))
	}
	for i, p := range parts {
		sums := map[int64]uint64{}
		if !p.shared {
			key, _, _ := strings.Cut(p.rows, " ")
			err = p.addDigests(ctx, tx, sums, key, key+" >= ?1", first)
		}
		for _, r := range runs {
			switch {
			case p.shared && r.like == r.id:
				sums[r.id], err = p.digest(ctx, tx, r.id, nil)
			case p.shared:
				sums[r.id] = sums[r.like]
			}
			if err != nil {
				return err
			}
			digests[r.id][i] = sums[r.id]
		}
	}
	for _, r := range runs {
		err = storeSeal(ctx, tx, r.id, digests[r.id])
		if err != nil {
			return err
		}
	}
	return nil
}

// changed returns the first part of a run that no longer matches its seal, or nil if the
// run is intact or unsealed. Pruned rows do not count as a change.
func changed(ctx context.Context, tx *sql.Tx, run int64, sealed string, pruned bool) (*part, error) {
	if sealed == "" {
		return nil, nil
	}
	digests, ok := digestsOf(sealed)
	if !ok {
		return nil, unreadablef("the run's checksum (column seal) is invalid")
	}
	for i, p := range parts {
		if p.pruned && pruned {
			continue
		}
		digest, err := p.digest(ctx, tx, run, nil)
		if err != nil || digest != digests[i] {
			return &p, err
		}
	}
	return nil, nil
}

// digestsOf parses a seal into one digest per part. A table that was added to the schema
// after the run was sealed gets 0, which is the digest of an empty set of rows.
func digestsOf(seal string) (digests []uint64, ok bool) {
	if len(seal) < digits*firstParts || len(seal) > digits*len(parts) || len(seal)%digits != 0 {
		return nil, false
	}
	digests = make([]uint64, len(parts))
	for i := range len(seal) / digits {
		digest, err := strconv.ParseUint(seal[i*digits:][:digits], 16, 64)
		if err != nil {
			return nil, false
		}
		digests[i] = digest
	}
	return digests, true
}

// digest returns the sum of the digests of a run's rows, so row order does not matter. It
// reads the rows unless the tally `counted` already has the sum.
func (p part) digest(ctx context.Context, db queryer, run int64, counted tally) (sum uint64, err error) {
	if c := counted[p.table]; c != nil {
		return c.sum, nil
	}
	sums := map[int64]uint64{}
	err = p.addDigests(ctx, db, sums, "?1", p.rows, run)
	return sums[run], err
}

// addDigests adds the digest of each row that matches `where` to the sum of the run that the SQL expression `key` names.
func (p part) addDigests(ctx context.Context, db queryer, sums map[int64]uint64, key, where string, run int64) error {
	rows, err := db.QueryContext(ctx, "select "+key+", "+cmp.Or(p.columns, "*")+" from "+p.table+" where "+where, run)
	if err != nil {
		return err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return err
	}
	form := newRowForm(names[1:], p.but...)
	values := make([]any, len(form.names))
	fields := []any{&run}
	for i := range values {
		fields = append(fields, &values[i])
	}
	for rows.Next() {
		if err := readRow(rows, fields...); err != nil {
			return err
		}
		sums[run] += form.digest(values)
	}
	return rows.Err()
}

// rowForm encodes a table's rows for hashing.
type rowForm struct {
	names []string
	order []int // indexes of the hashed columns, sorted by name
	text  []byte
}

func newRowForm(names []string, but ...string) *rowForm {
	f := &rowForm{names: names}
	for i, name := range names {
		if !slices.Contains(but, name) {
			f.order = append(f.order, i)
		}
	}
	slices.SortFunc(f.order, func(i, j int) int { return strings.Compare(names[i], names[j]) })
	return f
}

// digest hashes a row. It omits nulls, so that adding a column to the schema does not
// change existing seals.
func (f *rowForm) digest(row []any) uint64 {
	f.text = f.text[:0]
	for _, i := range f.order {
		if row[i] == nil {
			continue
		}
		f.text = append(append(f.text, f.names[i]...), '=')
		switch v := row[i].(type) {
		case int64:
			f.text = binary.BigEndian.AppendUint64(f.text, uint64(v))
		case bool:
			n := uint64(0)
			if v {
				n = 1
			}
			f.text = binary.BigEndian.AppendUint64(f.text, n)
		case float64:
			f.text = binary.BigEndian.AppendUint64(f.text, math.Float64bits(v))
		case string:
			f.text = append(binary.BigEndian.AppendUint64(f.text, uint64(len(v))), v...)
		case []byte:
			f.text = append(binary.BigEndian.AppendUint64(f.text, uint64(len(v))), v...)
		}
	}
	sum := sha256.Sum256(f.text)
	return binary.BigEndian.Uint64(sum[:])
}

// tally holds running digests, by table name, for the tables that grow during a run. The
// digests are updated as rows are written, so a long run need not be reread when it ends.
type tally map[string]*counter

type counter struct {
	form *rowForm
	row  []any
	sum  uint64
}

// add adds a row to the digest. fields are the arguments of the insert statement.
func (t tally) add(table, columns string, fields ...any) error {
	c := t[table]
	if c == nil {
		c = &counter{form: newRowForm(strings.Split(columns, ", "), "run_id")}
		t[table] = c
	}
	c.row = c.row[:0]
	for _, field := range fields {
		value, err := driver.DefaultParameterConverter.ConvertValue(field)
		if err != nil {
			return err
		}
		c.row = append(c.row, value)
	}
	c.sum += c.form.digest(c.row)
	return nil
}

func (t tally) addChunk(h sample.Header, data []byte) error {
	return t.add("chunks", "phase, thread, first, count, data", h.Phase, h.Thread, h.First, h.Count, data[:min(len(data), 5)])
}

// insertSealed inserts rows and adds them to the tally. It skips rows whose key already
// exists.
func insertSealed[T any](ctx context.Context, tx *sql.Tx, into table[T], rows []T, sealed tally) error {
	if len(rows) == 0 {
		return nil
	}
	statement, err := tx.PrepareContext(ctx, into.insertion("insert")+" on conflict do nothing")
	if err != nil {
		return err
	}
	defer statement.Close()
	var row T
	fields, names := into.fields(&row), into.names()
	for _, row = range rows {
		result, err := statement.ExecContext(ctx, fields...)
		if err != nil {
			return err
		}
		added, err := result.RowsAffected()
		if err == nil && added > 0 {
			err = sealed.add(into.name, names, fields...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
