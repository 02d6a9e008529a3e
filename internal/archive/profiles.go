package archive

import (
	"context"
	"database/sql"

	"github.com/benchctl/benchctl/internal/model/record"
)

var profileTable = table[record.Profile]{"profiles", []column[record.Profile]{
	{"run_id", func(p *record.Profile) any { return &p.RunID }},
	{"phase", func(p *record.Profile) any { return &p.Phase }},
	{"node", func(p *record.Profile) any { return &p.Node }},
	{"kind", func(p *record.Profile) any { return &p.Kind }},
	{"format", func(p *record.Profile) any { return &p.Format }},
	{"data", func(p *record.Profile) any { return &p.Data }},
}}

// Profile records a profile. It retains p.Data, so the caller must not modify it afterwards.
func (w *RunWriter) Profile(p record.Profile) error {
	p.RunID = w.id
	return w.put(entry{bytes: len(p.Data), change: func(ctx context.Context, tx *sql.Tx) error {
		return profileTable.insertAll(ctx, tx, []record.Profile{p})
	}})
}

// Profiles returns the profiles of the given runs, or of all runs, ordered by run, phase
// name, node and kind. Pruned runs have none.
func (a *Archive) Profiles(ctx context.Context, ids ...int64) ([]record.Profile, error) {
	found, err := readOf(ctx, a, "read profiles", profileTable, "phase, node, kind", ids)
	if err != nil {
		return nil, err
	}
	return found, a.hideInRecordings(ctx, found)
}
