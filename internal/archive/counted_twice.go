package archive

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/recovery"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Releases up to 0.14.0 counted a lock and its unlock as two operations in the few totals that are stored. Readers
// convert those totals. A phase that needs no conversion has the value metric.CountedOnce.

// isCountedTwice is the SQL condition for a row s of summaries whose operations the stored totals should have omitted.
var isCountedTwice = "s.warmup = 0 and s.ops > 0 and " + isOp(sample.Op.Ends) + ` and not exists
	(select 1 from phase_values v where v.run_id = s.run_id and v.phase = s.phase and v.name = '` + metric.CountedOnce + "')"

type runPhase struct {
	run   int64
	phase string
}

type conversion struct {
	share   float64 // the fraction of the phase's successful operations that a total counts
	grouped bool    // the phase has client groups
}

// countedTwice holds the phases whose stored totals need a conversion.
type countedTwice map[runPhase]conversion

// readCountedTwice covers the given runs, or all runs.
func (a *Archive) readCountedTwice(ctx context.Context, ids []int64) (countedTwice, error) {
	query := `select run_id, phase, 1.0 * sum(iif(` + isUncounted + `, 0, ops)) / sum(iif(op = 'watch', 0, ops)) as share,
			exists (select 1 from group_summaries g where g.run_id = summaries.run_id and g.phase = summaries.phase)
		from summaries where (run_id, phase) in (select run_id, phase from summaries s` + whereInAnd("run_id", ids) + " " + isCountedTwice + `)
		group by run_id, phase having share > 0`
	twice := countedTwice{}
	var at runPhase
	var share float64
	var grouped int64 // 0 or 1
	err := eachRow(ctx, a.reader, query, values(ids), []any{&at.run, &at.phase, &share, &grouped}, func() error {
		twice[at] = conversion{share, grouped != 0}
		return nil
	})
	return twice, explain(a.path, "read summaries", err)
}

// convertValue returns a value as if a lock had counted once, and whether that is known.
func (t countedTwice) convertValue(v record.PhaseValue) (value float64, known bool) {
	c, twice := t[runPhase{v.RunID, v.Phase}]
	switch {
	case twice && v.Name == metric.NodeCPU:
		return v.Value / c.share, true
	case twice && v.Name == metric.SlowestSecond:
		return v.Value * c.share, !c.grouped // one group can stall alone, so that its share in that second is unknown
	}
	return v.Value, true
}

// convertValues converts the values of the given runs. It omits those that are unknown, and metric.CountedOnce.
func (a *Archive) convertValues(ctx context.Context, ids []int64, stored []record.PhaseValue) ([]record.PhaseValue, error) {
	if len(stored) == 0 {
		return stored, nil
	}
	twice, err := a.readCountedTwice(ctx, ids)
	if err != nil {
		return nil, err
	}
	converted := stored[:0]
	for _, v := range stored {
		value, known := twice.convertValue(v)
		if known && v.Name != metric.CountedOnce {
			v.Value = value
			converted = append(converted, v)
		}
	}
	return converted, nil
}

// convertFaults converts the impact of the faults of the given runs.
func (a *Archive) convertFaults(ctx context.Context, ids []int64, faults []record.Fault) error {
	if len(faults) == 0 {
		return nil
	}
	twice, err := a.readCountedTwice(ctx, ids)
	for _, f := range faults {
		if c, found := twice[runPhase{f.RunID, f.Phase}]; found && f.Recovery != nil {
			f.Recovery.RateBefore *= c.share
			f.Recovery.LostOps *= c.share
		}
	}
	return err
}

// impactRule returns the rule by which the impact of a run's faults is stored. It follows the release that
// began the run, because that decides whether readers convert the impact.
func (a *Archive) impactRule(ctx context.Context, id int64) (impactFunc, error) {
	stored, err := read(ctx, a, "read phase values", phaseValueTable, "where run_id = ?", []int64{id})
	if slices.ContainsFunc(stored, func(v record.PhaseValue) bool { return v.Name == metric.CountedOnce }) {
		return recovery.Of, err
	}
	return recovery.OfCountingTwice, err
}

// derivedFromTwice returns the experiments whose leads or sizings may rest on locks that counted twice. The leads in
// throughput, and those of a single operation, never did.
func (a *Archive) derivedFromTwice(ctx context.Context) (experiments []string, err error) {
	query := `select distinct format('%d', r.experiment) from runs r cross join summaries s on s.run_id = r.id
		where r.experiment in (select experiment from sizings union select experiment from leads where op is null and metric <> 'throughput')
			and r.origin is null and ` + isCountedTwice
	var experiment string
	err = eachRow(ctx, a.reader, query, nil, []any{&experiment}, func() error {
		experiments = append(experiments, experiment)
		return nil
	})
	return experiments, err
}
