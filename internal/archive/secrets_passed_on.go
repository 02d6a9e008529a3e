package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Older releases archived the value that `--env NAME` passes on. An experiment's command names those variables,
// so their values become fingerprints when they are read, and old and new runs form one series.

// passingMasker returns a masker for the variables that a command has passed on, or nil if there are none.
func passingMasker(command string) *masker {
	names := secret.PassedOn(command)
	if len(names) == 0 {
		return nil
	}
	secrets := new(secret.Set)
	secrets.PassOn(names...)
	return newMasker(secrets)
}

// eachEnvCommand visits those of the given runs, or of all runs, whose command may have passed on a variable.
func (a *Archive) eachEnvCommand(ctx context.Context, ids []int64, visit func(run int64, command string)) error {
	var run int64
	var command string
	query := "select r.id, e.command from experiments e join runs r on r.experiment = e.id" + whereInAnd("r.id", ids) + " instr(e.command, ?)"
	err := eachRow(ctx, a.reader, query, append(values(ids), secret.EnvFlag), []any{&run, &command}, func() error {
		visit(run, command)
		return nil
	})
	return explain(a.path, "read the commands of experiments", err)
}

// passingMaskers holds a [passingMasker] for each run that needs one.
type passingMaskers map[int64]*masker

// readPassingMaskers covers the given runs, or all runs.
func (a *Archive) readPassingMaskers(ctx context.Context, ids []int64) (passingMaskers, error) {
	byRun := passingMaskers{}
	byCommand := map[string]*masker{}
	err := a.eachEnvCommand(ctx, ids, func(run int64, command string) {
		m, known := byCommand[command]
		if !known {
			m = passingMasker(command)
			byCommand[command] = m
		}
		if m != nil {
			byRun[run] = m
		}
	})
	return byRun, err
}

// setting masks a run's value of a selection key, if that is a variable that was passed on.
func (maskers passingMaskers) setting(run int64, key, value string) string {
	if m := maskers[run]; m != nil && isVariableKey(key) {
		return maskSetting(&m.cache, key, value)
	}
	return value
}

func isVariableKey(key string) bool { return strings.HasPrefix(key, "env.") }

func hasVariables(setup json.RawMessage) bool { return bytes.Contains(setup, []byte(`"env"`)) }

// maskPassedOn masks the variables that were passed on to the runs.
func (a *Archive) maskPassedOn(ctx context.Context, runs []record.Run) error {
	var ids []int64
	for i := range runs {
		if hasVariables(runs[i].Setup) {
			ids = append(ids, runs[i].ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	maskers, err := a.readPassingMaskers(ctx, ids)
	for i := range runs {
		if m := maskers[runs[i].ID]; m != nil {
			m.run(&runs[i])
		}
	}
	return err
}

// maskPassedOnInList is like [Archive.maskPassedOn] for the entries of the given runs, or of all runs.
func (a *Archive) maskPassedOnInList(ctx context.Context, entries []listEntry, ids []int64) error {
	if !slices.ContainsFunc(entries, func(e listEntry) bool { return len(e.shared.Env) > 0 }) {
		return nil
	}
	maskers, err := a.readPassingMaskers(ctx, ids)
	for i, e := range entries {
		if m := maskers[e.id]; m != nil {
			line := *e.shared
			line.Env = m.cache.Values(line.Env)
			entries[i].shared = &line
		}
	}
	return err
}
