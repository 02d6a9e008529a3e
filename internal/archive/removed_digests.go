package archive

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"time"
)

// A removal stores digests of the keys by which a merge matches experiments and runs. It does not store the
// keys, because a UID contains the time of a measurement, and an import may supply any text as a UID.

// digestsSchema is the version from which removals store digests.
const digestsSchema = 24

// unrecognizable takes the place of the digests of all removals before digestsSchema.
const unrecognizable = ""

type removedDigest struct {
	sha256    string
	removedAt time.Time
}

var digestTable = table[removedDigest]{"benchctl_removed_digests", []column[removedDigest]{
	{"sha256", func(d *removedDigest) any { return &d.sha256 }},
	{"removed_at", func(d *removedDigest) any { return moment{&d.removedAt} }},
}}

func digestKey(table, key string) string {
	sum := sha256.Sum256([]byte(table + " " + key))
	return hex.EncodeToString(sum[:])
}

// identities holds the digests of an archive's experiments and runs, by id.
type identities struct{ experiments, runs map[int64]string }

// readIdentities also returns the digests that it could read before an error.
func readIdentities(ctx context.Context, from queryer) (identities, error) {
	all := identities{experiments: map[int64]string{}, runs: map[int64]string{}}
	experimentsErr := experimentTable.only("id", "uid").each(ctx, from, "", nil, func(e *archivedExperiment) error {
		all.experiments[e.ID] = digestKey(experimentTable.name, e.UID)
		return nil
	})
	runsErr := identityTable.each(ctx, from, "", nil, func(r *archivedRun) error {
		all.runs[r.ID] = digestKey(runTable.name, r.UID)
		return nil
	})
	results, resultsErr := bundledResults(ctx, from)
	for id, result := range results { // their UIDs differ between releases
		all.runs[id] = digestKey(runTable.name, result.Key())
	}
	return all, errors.Join(experimentsErr, runsErr, resultsErr)
}

// recordDigests must be called before the rows are deleted. Runs have their own digests, because the same
// rows are in different experiments if two machines have imported them.
func (a *Archive) recordDigests(ctx context.Context, tx *sql.Tx, r *Removal) error {
	all, err := readIdentities(ctx, tx)
	err = a.unlessCorrupt(err) // a corrupt row must not prevent a removal
	if err != nil {
		return err
	}
	now := time.Now()
	var rows []removedDigest
	add := func(digests map[int64]string, ids []int64) {
		for _, id := range ids {
			if digest, known := digests[id]; known {
				rows = append(rows, removedDigest{digest, now})
			}
		}
	}
	add(all.experiments, r.experiments)
	add(all.runs, r.Runs)
	return digestTable.insertAll(ctx, tx, rows)
}

// removalTimes maps a digest to the time of its last removal.
type removalTimes map[string]time.Time

// find returns the time of a removal. The digest of an unreadable row is empty, and matches none.
func (times removalTimes) find(digest string) (removedAt time.Time, removed bool) {
	removedAt, removed = times[digest]
	return removedAt, removed && digest != unrecognizable
}

func (times removalTimes) read(ctx context.Context, from queryer) error {
	err := digestTable.each(ctx, from, "", nil, func(d *removedDigest) error {
		times[d.sha256] = d.removedAt
		return nil
	})
	if err != nil {
		return err
	}
	// A dry run reads an older schema, in which the migration has not yet added this row.
	const beforeUpgrade = "where cause = ? and (select max(version_id) from goose_db_version where is_applied) < ? order by removed_at desc limit 1"
	return removedTable.each(ctx, from, beforeUpgrade, []any{causeRemove, digestsSchema}, func(r *removedRange) error {
		times[unrecognizable] = r.removedAt
		return nil
	})
}

// keepDigests copies the digests to a repaired archive. It omits those of restored experiments and runs: if
// the repair sets them aside, a merge must not take them for removed.
func keepDigests(ctx context.Context, from *Archive, tx *sql.Tx) error {
	times := removalTimes{}
	err := from.unlessCorrupt(times.read(ctx, from.reader))
	if err != nil {
		return err
	}
	present, err := readIdentities(ctx, from.reader)
	err = from.unlessCorrupt(err)
	if err != nil {
		return err
	}
	for _, digest := range present.experiments {
		delete(times, digest)
	}
	for _, digest := range present.runs {
		delete(times, digest)
	}
	var rows []removedDigest
	for digest, removedAt := range times {
		rows = append(rows, removedDigest{digest, removedAt})
	}
	return digestTable.insertAll(ctx, tx, rows)
}
