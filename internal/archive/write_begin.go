package archive

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"
	"uuid"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Environment stores a machine description and returns its id. If an equal description
// already exists, Environment returns the id of that one.
func (a *Archive) Environment(ctx context.Context, e record.Environment) (id int64, err error) {
	e.ID = 0
	err = a.commit(ctx, "archive the environment", func(tx *sql.Tx) error {
		err := environmentTable.each(ctx, tx, "order by id desc", nil, func(known *record.Environment) error {
			same := *known
			same.ID = 0
			if same == e {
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

// BeginExperiment records the start of an experiment and returns its id.
func (a *Archive) BeginExperiment(ctx context.Context, e record.Experiment) (int64, error) {
	_, identity, err := self(ctx)
	if err != nil {
		return 0, fmt.Errorf("begin the experiment: %w", err)
	}
	e.UID = newUID()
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
func newUID() string { return uuid.NewV7().String() }

// BeginRun records the start of a run with the given phases. The run's experiment,
// workload and environment must already be in the archive.
func (a *Archive) BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (*RunWriter, error) {
	if err := a.CheckFile(); err != nil {
		return nil, err
	}
	_, identity, err := self(ctx)
	if err != nil {
		return nil, fmt.Errorf("begin run: %w", err)
	}
	r.UID = newUID()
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
