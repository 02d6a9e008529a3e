package archive

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Workload stores a workload unless it already exists. It returns ErrWorkloadChanged if
// the archive has different content under the same name and version.
func (a *Archive) Workload(ctx context.Context, w record.Workload) error {
	doing := fmt.Sprintf("archive workload %s@%d", w.Name, w.Version)
	a.mu.Lock()
	a.workloads = append(a.workloads, w)
	a.mu.Unlock()
	return a.commit(ctx, doing, func(tx *sql.Tx) error { return a.addWorkload(ctx, tx, w) })
}

func (a *Archive) addWorkload(ctx context.Context, tx *sql.Tx, w record.Workload) error {
	present, err := a.hasWorkload(ctx, tx, w)
	if err != nil || present {
		return err
	}
	_, err = workloadTable.insert(ctx, tx, w)
	return err
}

// CheckWorkloads returns the error that [Archive.Workload] would return for any of the
// workloads. It changes nothing.
func (a *Archive) CheckWorkloads(ctx context.Context, workloads ...record.Workload) error {
	for _, w := range workloads {
		if _, err := a.hasWorkload(ctx, a.reader, w); err != nil {
			return explain(a.path, "read workloads", err)
		}
	}
	return nil
}

// hasWorkload reports whether w is archived. It fails if every archived workload with w's
// name and version has different content. It is not an error if there is no such workload.
func (a *Archive) hasWorkload(ctx context.Context, from queryer, w record.Workload) (bool, error) {
	archived, err := readTexts(ctx, from, "select sha256 from workloads where name = ? and version = ?", w.Name, w.Version)
	present := slices.Contains(archived, w.SHA256)
	if err != nil || present || len(archived) == 0 {
		return present, err
	}
	return false, usererr.WithValue(usererr.RaiseWorkloadVersion, fmt.Sprint(w.Version+1), &archiveError{
		text:  fmt.Sprintf("workload %s@%d differs from the workload with that name and version in archive %s", w.Name, w.Version, a.path),
		kinds: []error{ErrWorkloadChanged},
	})
}
