package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// Environment stores a machine description and returns its id. If an equal description
// already exists, Environment returns the id of that one.
func (a *Archive) Environment(ctx context.Context, e record.Environment) (id int64, err error) {
	e.ID = 0
	err = a.commit(ctx, "archive the environment", func(tx *sql.Tx) error {
		err := environmentTable.each(ctx, tx, "order by id desc", nil, func(known *record.Environment) error {
			same := *known
			if same.ID = 0; same == e {
				id = known.ID
			}
			return nil
		})
		if err != nil || id != 0 {
			return err
		}
		id, err = environmentTable.insert(ctx, tx, e)
		return err
	})
	e.ID = id
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil && !slices.Contains(a.environments, e) {
		a.environments = append(a.environments, e)
	}
	return id, err
}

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
	return false, hint.WithValue(hint.RaiseWorkloadVersion, fmt.Sprint(w.Version+1), &archiveError{
		text:  fmt.Sprintf("workload %s@%d differs from the workload with that name and version in archive %s", w.Name, w.Version, a.path),
		kinds: []error{ErrWorkloadChanged},
	})
}

// BeginExperiment records the start of an experiment and returns its id.
func (a *Archive) BeginExperiment(ctx context.Context, e record.Experiment) (int64, error) {
	_, identity, err := self(ctx)
	if err == nil {
		e.UID, err = newUID()
	}
	if err != nil {
		return 0, fmt.Errorf("begin the experiment: %w", err)
	}
	e.ID, e.CreatedAt = 0, time.Now()
	newMasker(secret.Input).experiment(&e)
	err = a.commitDurably(ctx, "begin the experiment", func(tx *sql.Tx) (err error) {
		e.ID, err = experimentTable.insert(ctx, tx, archivedExperiment{Experiment: e, owner: identity})
		return err
	})
	return e.ID, err
}

// newUID returns an identifier that is unique across archives: a version 7 UUID, which
// sorts by time.
func newUID() (string, error) {
	uid, err := uuid.NewV7()
	return uid.String(), err
}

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

// BeginRun records the start of a run with the given phases. The run's experiment,
// workload and environment must already be in the archive.
func (a *Archive) BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (*RunWriter, error) {
	if err := a.CheckFile(); err != nil {
		return nil, err
	}
	_, identity, err := self(ctx)
	if err == nil {
		r.UID, err = newUID()
	}
	if err != nil {
		return nil, fmt.Errorf("begin run: %w", err)
	}
	r.ID, r.State, r.StartedAt = 0, record.Running, time.Now()
	newMasker(secret.Input).run(&r)
	err = a.commitDurably(ctx, "begin run", func(tx *sql.Tx) (err error) {
		err = a.restoreShared(ctx, tx, r)
		if err != nil {
			return err
		}
		if r.ID, err = runTable.insert(ctx, tx, archivedRun{Run: r, owner: identity}); err != nil {
			return err
		}
		for i, p := range phases {
			if _, err := phaseTable.insert(ctx, tx, record.Phase{RunID: r.ID, Index: i, Name: p.Name, Warmup: p.Warmup}); err != nil {
				return err
			}
			if err := insertGroups(ctx, tx, r.ID, p); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return a.newRunWriter(r, phases), nil
}
