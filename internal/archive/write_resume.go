package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// ResumeExperiment makes this process the owner of an experiment. It returns ErrUnderWay
// if the previous owner is still alive.
func (a *Archive) ResumeExperiment(ctx context.Context, id int64) error {
	doing := fmt.Sprintf("resume experiment %d", id)
	me, identity, err := self(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}
	return a.commitDurably(ctx, doing, func(tx *sql.Tx) error {
		if err := a.checkOwner(ctx, tx, id, me); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, "update experiments set owner = ? where id = ?", identity, id)
		return err
	})
}

// CheckResumable returns the error that ResumeExperiment would return now. It changes
// nothing.
func (a *Archive) CheckResumable(ctx context.Context, id int64) error {
	doing := fmt.Sprintf("resume experiment %d", id)
	me, _, err := self(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}
	return explain(a.path, doing, a.checkOwner(ctx, a.reader, id, me))
}

// checkOwner fails if another process is still executing an experiment.
func (a *Archive) checkOwner(ctx context.Context, from queryer, id int64, me owner) error {
	documents, err := readTexts(ctx, from, "select coalesce(owner, '') from experiments where id = ?", id)
	switch {
	case err != nil:
		return err
	case len(documents) == 0:
		return a.noExperiment(id)
	case documents[0] == "": // schema 1 did not record the owner
		return nil
	}
	var before owner
	if err := json.Unmarshal([]byte(documents[0]), &before); err != nil {
		return unreadablef("read the owner: %w", err)
	}
	dead, err := before.gone(ctx, filepath.Dir(a.path))
	if err != nil || dead || before == me {
		return err
	}
	return &archiveError{
		text:  fmt.Sprintf("experiment %d is being run by process %d: wait for that process to finish or interrupt it, then resume", id, before.PID),
		kinds: []error{ErrUnderWay},
	}
}

// restoreShared stores a run's environment and workload again, if another process has removed them with
// their last experiment since this process stored them.
func (a *Archive) restoreShared(ctx context.Context, tx *sql.Tx, r record.Run) error {
	var hasEnvironment, hasWorkload bool
	err := tx.QueryRowContext(ctx, "select ? in (select id from environments), ? in (select sha256 from workloads)",
		r.Environment, r.WorkloadSHA256).Scan(&hasEnvironment, &hasWorkload)
	a.mu.Lock()
	defer a.mu.Unlock()
	i := slices.IndexFunc(a.environments, func(e record.Environment) bool { return e.ID == r.Environment })
	if err == nil && !hasEnvironment && i >= 0 {
		_, err = environmentTable.insert(ctx, tx, a.environments[i])
	}
	i = slices.IndexFunc(a.workloads, func(w record.Workload) bool { return w.SHA256 == r.WorkloadSHA256 })
	if err == nil && !hasWorkload && i >= 0 {
		err = a.addWorkload(ctx, tx, a.workloads[i])
	}
	return err
}
