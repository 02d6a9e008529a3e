package archive

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// Plugins that were built up to release 0.13.0 record a failed attempt to leave the queue of a lock or
// an election as a failed delete. Readers omit those deletes, and get the warning of a newer plugin.

// cleanup names some clients whose deletes were all such attempts. An empty group stands for the whole phase.
type cleanup struct {
	run          int64
	phase, group string
}

type cleanups []cleanup

// readCleanups finds the cleanups of the given runs, or of all runs.
func (a *Archive) readCleanups(ctx context.Context, ids []int64) (cleanups, error) {
	var w record.Workload
	var at cleanup
	var found cleanups
	// The condition on the definition only saves parsing.
	query := `select f.run_id, f.phase, r.params, w.name, w.source, w.sha256
		from (select distinct run_id, phase from failures` + whereInAnd("run_id", ids) + ` op = 'delete') f
		cross join runs r on r.id = f.run_id cross join workloads w on w.sha256 = r.workload_sha256
		where r.origin is null and (instr(w.source, 'lock') or instr(w.source, 'election'))`
	var document string
	fields := []any{&at.run, &at.phase, &document, &w.Name, &w.Source, &w.SHA256}
	err := eachRow(ctx, a.reader, query, values(ids), fields, func() error {
		for _, group := range cleaningGroups(w, document, at.phase) {
			found = append(found, cleanup{at.run, at.phase, group})
		}
		return nil
	})
	return found, explain(a.path, "read failures", err)
}

// cleaningGroups returns the client groups that delete only to clean up in a phase. It returns none
// if the workload cannot be read, so that the failures still count.
func cleaningGroups(w record.Workload, paramsJSON, name string) (groups []string) {
	var params map[string]string
	if json.Unmarshal([]byte(paramsJSON), &params) != nil {
		return nil
	}
	definition, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
	if err != nil {
		return nil
	}
	runLoad, _, err := definition.Bind(params)
	if err != nil {
		return nil
	}
	phases := runLoad.Phases // the steps of a search have names of their own
	if i := slices.IndexFunc(phases, func(p load.Phase) bool { return p.Name == name }); i >= 0 {
		phases = phases[i : i+1]
	}
	if onlyCleansUp(phases) {
		groups = append(groups, "")
	}
	for _, g := range runLoad.Groups {
		own := (&load.Load{Groups: runLoad.Groups, Phases: phases}).Of(g)
		if onlyCleansUp(own.Phases) {
			groups = append(groups, g.Name)
		}
	}
	return groups
}

// onlyCleansUp reports whether some phases take locks, and have no other reason to delete a key.
func onlyCleansUp(phases []load.Phase) (locks bool) {
	for _, p := range phases {
		for _, share := range p.Mix {
			// A warm-up deletes keys to limit their number: see load.Generator.
			adds := share.Op.Target() == sample.TargetNewKey || share.Op.Target() == sample.TargetAnyKey
			if share.Op == sample.OpDelete || p.Warmup && adds {
				return false
			}
			locks = locks || share.Op.Locks()
		}
	}
	return locks
}

func (c cleanups) has(run int64, phase, group, op string) bool {
	return op == sample.OpDelete.String() && slices.Contains(c, cleanup{run, phase, group})
}

// omitCleanups removes the summaries of cleanups from those of the given runs.
func (a *Archive) omitCleanups(ctx context.Context, ids []int64, summaries []record.Summary) ([]record.Summary, error) {
	neverDeleted := func(s record.Summary) bool { return s.Ops == 0 && s.Op == sample.OpDelete.String() }
	if !slices.ContainsFunc(summaries, neverDeleted) {
		return summaries, nil
	}
	c, err := a.readCleanups(ctx, ids)
	return slices.DeleteFunc(summaries, func(s record.Summary) bool { return c.has(s.RunID, s.Phase, s.Group, s.Op) }), err
}

// blamesDeletes reports whether a warning says that no delete succeeded.
func blamesDeletes(w record.Warning) bool {
	return w.Code == warning.OperationNeverSucceeded.Code && slices.Contains(w.Ops, sample.OpDelete.String())
}

// rewordCleanups replaces the warnings that blame deletes for cleanups.
func (a *Archive) rewordCleanups(ctx context.Context, runs []record.Run) error {
	for i := range runs {
		r := &runs[i]
		if !slices.ContainsFunc(r.WarningDetails, blamesDeletes) {
			continue
		}
		c, err := a.readCleanups(ctx, []int64{r.ID})
		if err != nil {
			return err
		}
		r.Warnings = slices.Clone(r.Warnings) // runs share equal documents
		r.WarningDetails = slices.Clone(r.WarningDetails)
		for j, old := range r.WarningDetails {
			at := slices.Index(r.Warnings, old.Text)
			if at < 0 || !blamesDeletes(old) || !slices.Contains(c, cleanup{run: r.ID, phase: old.Phase}) {
				continue
			}
			times := int(old.Numbers["failed"])
			w := warning.CleanupFailed.New(warning.Phase(old.Phase), warning.Count("times", times, "time"), warning.Detail(old.Strings["detail"]))
			w.Generator = old.Generator
			w.Text = strings.TrimSuffix(old.Text, old.Message) + w.Message
			r.Warnings[at] = w.Text
			r.WarningDetails[j] = w
		}
	}
	return nil
}

// unless returns an SQL term that excludes the cleanups from a condition, or "" if there are none. Its
// arguments are SQL expressions.
func (c cleanups) unless(run, phase, group, op string) string {
	if len(c) == 0 {
		return ""
	}
	rows := make([]string, len(c))
	for i, one := range c {
		rows[i] = fmt.Sprintf("(%d, cast(x'%x' as text), cast(x'%x' as text))", one.run, one.phase, one.group)
	}
	return fmt.Sprintf(" and not (%s is 'delete' and (%s, %s, %s) in (values %s))", op, run, phase, group, strings.Join(rows, ", "))
}
