package comparison

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// coverageSource is a Source that knows in which runs verification read only a sample of the values, and what it found.
type coverageSource interface {
	Sampled(ctx context.Context, ids ...int64) (map[int64]record.Coverage, error)
	Violations(ctx context.Context, ids ...int64) (map[int64][]string, error)
}

// ReadVerified reads the verification results of the runs with these ids, or of all runs
// if ids is empty.
func (m *Measured) ReadVerified(ctx context.Context, from Source, ids []int64) (err error) {
	if m.Verified, err = from.Verified(ctx, ids...); err != nil {
		return err
	}
	s, ok := from.(coverageSource)
	if !ok {
		return nil
	}
	m.Sampled, err = s.Sampled(ctx, ids...)
	if err != nil {
		return err
	}
	if slices.Contains(slices.Collect(maps.Values(m.Verified)), record.Violated) { // most archives are spared another scan
		m.Violations, err = s.Violations(ctx, ids...)
	}
	return err
}

// noteSample notes that the run's read-back checked only a sample. Releases up to 0.7.0 archived a run as
// complete even if that sample was empty.
func (r *ComparedRun) noteSample(c record.Coverage) {
	r.Sample = &c
	if c.Checked > 0 || r.State != record.Complete {
		return
	}
	archived := *r.Run
	warning.Add(&archived, warning.Unverified.New(warning.String("property", "read-back"), warning.Detail("checked "+format.Coverage(c.Checked, c.Of))))
	r.Run = &archived
}

// IsSampled reports whether the run's read-back checked some values, but not all.
func (r *ComparedRun) IsSampled() bool { return r.Sample != nil && r.Sample.Checked > 0 }

// LostNoWrite reports whether the workload had faults and lasting writes, and every run passed a full verification.
func (w *Workload) LostNoWrite() bool {
	lasts := func(p Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.Effect() != sample.EffectNone
	}
	isDoubtful := func(r *ComparedRun) bool { return r.Verified != record.Held || r.IsSampled() }
	return len(w.Faults) > 0 && len(w.LeftOut) == 0 && slices.ContainsFunc(w.Parts, lasts) && !slices.ContainsFunc(w.Runs, isDoubtful)
}

// verified returns a line with the number of runs for each outcome of verification, or nil if no run was
// verified. A sampled check does not count as a pass.
func verified(runs []*ComparedRun) []string {
	counts := map[record.Result]int{}
	var sampled int
	var coverage record.Coverage
	totalKnown := true
	for _, r := range runs {
		if !r.IsSampled() || r.Verified != record.Held && r.Verified != record.Undecided {
			counts[r.Verified]++
			continue
		}
		sampled++
		coverage.Checked += r.Sample.Checked
		coverage.Of += r.Sample.Of
		totalKnown = totalKnown && r.Sample.Of > 0
	}
	unverified := counts[""]
	if unverified == len(runs) {
		return nil
	}
	if !totalKnown {
		coverage.Of = 0
	}
	var clauses []string
	for _, outcome := range []struct {
		runs int
		text string
	}{
		{counts[record.Violated], "verification failed"},
		{counts[record.Held], "verification passed"},
		{sampled, "a check of a sample (" + format.Coverage(coverage.Checked, coverage.Of) + ") found no violation"},
		{counts[record.Undecided], "verification was inconclusive"},
		{unverified, "nothing was verified"},
	} {
		if outcome.runs > 0 {
			clauses = append(clauses, fmt.Sprintf("%s in %s of %s", outcome.text, format.Integer(outcome.runs), format.Count(len(runs), "run")))
		}
	}
	return []string{strings.Join(clauses, "; ")}
}
