package archive

import (
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Accounts returns the given runs, or all runs, with their summaries, verdicts and faults.
func (a *Archive) Accounts(ctx context.Context, ids ...int64) ([]record.Account, error) {
	return readIntact(ctx, a, ids, a.readAccounts)
}

func (a *Archive) readAccounts(ctx context.Context, ids ...int64) ([]record.Account, error) {
	runs, err := a.readRuns(ctx, ids...)
	if err != nil {
		return nil, err
	}
	summaries, err := a.readSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	grouped, err := a.readGroupSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	verdicts, err := a.Verdicts(ctx, ids...)
	if err != nil {
		return nil, err
	}
	faults, err := a.Faults(ctx, ids...)
	if err != nil {
		return nil, err
	}
	values, err := a.readPhaseValues(ctx, ids...)
	if err != nil {
		return nil, err
	}
	accounts := make([]record.Account, len(runs))
	at := make(map[int64]*record.Account, len(runs))
	for i, run := range runs {
		run.Warnings = append([]string{}, run.Warnings...) // never nil, so that JSON shows an empty list
		accounts[i] = record.Account{Run: run, Summaries: []record.Summary{}}
		at[run.ID] = &accounts[i]
	}
	for _, s := range summaries {
		if of := at[s.RunID]; of != nil { // nil if the run started after the runs were read
			of.Summaries = append(of.Summaries, s)
		}
	}
	for _, s := range grouped {
		if of := at[s.RunID]; of != nil {
			of.GroupSummaries = append(of.GroupSummaries, s)
		}
	}
	for _, v := range verdicts {
		if of := at[v.RunID]; of != nil {
			of.Verdicts = append(of.Verdicts, v)
		}
	}
	for _, f := range faults {
		if of := at[f.RunID]; of != nil {
			of.Faults = append(of.Faults, f)
		}
	}
	for _, v := range values {
		if of := at[v.RunID]; of != nil {
			of.PhaseValues = append(of.PhaseValues, v)
		}
	}
	return accounts, nil
}

// Account returns all details of one run, or ErrNoRun.
func (a *Archive) Account(ctx context.Context, id int64) (record.Account, error) {
	accounts, err := a.Accounts(ctx, id)
	if err != nil {
		return record.Account{}, err
	}
	if len(accounts) == 0 {
		_, err := a.Run(ctx, id)
		return record.Account{}, err
	}
	account := accounts[0]
	experiment, err := a.Experiment(ctx, account.Experiment)
	if errors.Is(err, ErrNoExperiment) {
		err = a.disagree("read the experiment", "experiment %d is missing", account.Experiment)
	}
	if err != nil {
		return account, err
	}
	account.ExperimentUID, account.Command = experiment.UID, experiment.Command
	account.Note = experiment.Note
	environment, err := a.EnvironmentOf(ctx, account.Run.Environment)
	if err != nil {
		return account, err
	}
	environment.RunFsync = new(account.Fsync)
	account.Environment = &environment
	phases, err := a.Phases(ctx, id)
	if err != nil {
		return account, err
	}
	account.Phases = slices.DeleteFunc(phases, func(p record.Phase) bool { return !p.Begun })
	if account.Failures, err = a.Failures(ctx, id); err != nil {
		return account, err
	}
	c, err := a.readCleanups(ctx, []int64{id})
	if err != nil {
		return account, err
	}
	account.Failures = slices.DeleteFunc(account.Failures, func(f record.Failure) bool { return c.has(id, f.Phase, "", f.Op) })
	if account.Events, err = a.Events(ctx, id); err != nil {
		return account, err
	}
	if account.Processes, err = a.Processes(ctx, id); err != nil {
		return account, err
	}
	if account.Hosts, err = a.Hosts(ctx, id); err != nil {
		return account, err
	}
	account.Clocks, err = a.Clocks(ctx, id)
	return account, err
}
