package archive

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/model/record"
)

// This file defines the rows of some experiments, for removals and partial backups. In its SQL, ?1 is the
// list of their ids.

const (
	chosenExperiments = "(select value from json_each(?1))"
	otherExperiments  = "(select id from experiments where id not in " + chosenExperiments + ")"
	fromChosenRuns    = " from runs where experiment in " + chosenExperiments
	chosenAcceptances = "run_uid in (select uid" + fromChosenRuns + ")"
)

// rowSet is the rows of a table that satisfy a condition.
type rowSet struct{ table, where string }

// runRows returns the rows of the experiments' runs. They refer only to rows of earlier sets, and to shared rows.
func runRows() []rowSet {
	const ofChosenRuns = "run_id in (select id" + fromChosenRuns + ")"
	sets := []rowSet{{runTable.name, "experiment in " + chosenExperiments}}
	for _, name := range runDetailTables() {
		sets = append(sets, rowSet{name, ofChosenRuns})
	}
	return sets
}

// runDetailTables returns the tables that have the column run_id. Their rows refer only to earlier tables.
func runDetailTables() []string {
	names := []string{evidenceTable.name}
	for _, p := range parts {
		if !p.shared && p.table != runTable.name {
			names = append(names, p.table)
		}
	}
	return names
}

// workloadUsedBy returns the condition that a run of some experiments has a workload.
func workloadUsedBy(experiments string) string {
	return "sha256 in (select workload_sha256 from runs where experiment in " + experiments + ")"
}

// workloadAwaitedBy returns the condition that some experiments plan a workload, but have no run of it yet.
// A plan has only the workload's name and version. The text search spares SQLite from parsing most plans.
func workloadAwaitedBy(experiments string) string {
	return `exists (select 1 from experiments e where e.id in ` + experiments + ` and instr(e.plan, workloads.name)
		and not exists (select 1 from runs
			where experiment = e.id and workload = workloads.name and workload_version = workloads.version)
		and exists (select 1 from json_tree(e.plan)
			where key = 'workload' and atom = workloads.name || '@' || workloads.version))`
}

// checkEnded fails unless all the experiments exist, and none is in progress.
func (a *Archive) checkEnded(ctx context.Context, from queryer, experiments []int64) error {
	if len(experiments) == 0 {
		return fmt.Errorf("none was selected: %w", ErrNoExperiment)
	}
	_, me, err := self(ctx)
	if err != nil {
		return err
	}
	for _, id := range experiments {
		owners, err := readTexts(ctx, from, `select coalesce(nullif(owner, ?2), '') from experiments where id = ?1
			union select owner from runs where experiment = ?1 and state = ?3`, id, me, record.Running)
		if err != nil {
			return err
		}
		if len(owners) == 0 {
			return a.noExperiment(id)
		}
		for _, owner := range owners {
			if owner == "" {
				continue
			}
			dead, err := a.gone(ctx, owner)
			if err != nil {
				return err
			}
			if !dead {
				text := fmt.Sprintf("experiment %d is running: wait until it ends, or interrupt it", id)
				return &archiveError{text: text, kinds: []error{ErrUnderWay}}
			}
		}
	}
	return nil
}
