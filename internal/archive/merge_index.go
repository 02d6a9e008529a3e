package archive

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/internal/model/record"
)

// index identifies an archive's rows by keys that are the same in every archive.
type index struct {
	db           queryer                       // nil if the archive does not exist yet
	runs         map[string]runPlace           // by uid
	experiments  map[string]int64              // ids, by uid
	workloads    map[string]int64              // by SHA-256; workloads have no ids
	environments map[archivedEnvironment]int64 // ids, by all other fields
	results      resultSet
	imports      map[string][]*reading // by the UIDs and aliases of imported runs; empty for a run without results
	readings     readings
	extensions   map[string]string // by the experiment's uid
	removals     removalTimes
	notes        noteIndex
}

// runPlace locates a run's rows. In a dry run, they may be in an earlier source.
type runPlace struct {
	db queryer
	id int64
}

func newIndex() *index {
	return &index{
		runs:         map[string]runPlace{},
		experiments:  map[string]int64{},
		workloads:    map[string]int64{},
		environments: map[archivedEnvironment]int64{},
		results:      resultSet{},
		imports:      map[string][]*reading{},
		readings:     readings{},
		extensions:   map[string]string{},
		removals:     removalTimes{},
		notes:        noteIndex{},
	}
}

var foreignRunTable = runTable.only("id", "uid", "experiment", "position", "state", "owner")

func (i *index) read(ctx context.Context, from queryer) error {
	i.db = from
	imports, err := readImportUIDs(ctx, from)
	readings, readingsErr := readReadings(ctx, from)
	if errors.Is(explain("", "read", readingsErr), ErrDamaged) { // a corrupt result must not prevent a merge
		readingsErr = nil
	}
	byID := readingsByID(readings)
	for id, uids := range imports {
		i.addImport(uids, byID[id])
	}
	for _, r := range readings {
		i.readings.add(r)
	}
	return errors.Join(
		err,
		readingsErr,
		identityTable.each(ctx, from, "", nil, func(r *archivedRun) error { i.runs[r.UID] = runPlace{from, r.ID}; return nil }),
		experimentTable.only("id", "uid", "extension").each(ctx, from, "", nil, func(e *archivedExperiment) error {
			i.experiments[e.UID], i.extensions[e.UID] = e.ID, e.extension
			return nil
		}),
		workloadTable.only("sha256").each(ctx, from, "", nil, func(w *record.Workload) error { i.workloads[w.SHA256] = 0; return nil }),
		wholeEnvironmentTable.each(ctx, from, "", nil, func(e *archivedEnvironment) error { i.environments[e.unnumbered()] = e.ID; return nil }),
		i.results.read(ctx, from),
		i.removals.read(ctx, from),
		i.notes.read(ctx, from),
	)
}

// addImport takes a nil reading for a run without results.
func (i *index) addImport(uids []string, r *reading) {
	for _, uid := range uids {
		known := i.imports[uid]
		if r != nil {
			known = append(known, r)
		}
		i.imports[uid] = known
	}
}

// findImport returns the readings of the imported runs that have one of the UIDs.
func (i *index) findImport(uids []string) (all []*reading, found bool) {
	for _, uid := range uids {
		own, known := i.imports[uid]
		all = append(all, own...)
		found = found || known
	}
	return all, found
}
