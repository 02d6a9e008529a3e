package targetcheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// periodValue returns a fault's value for a target on one of the periods.
func periodValue(m metric.Metric, f record.Fault) Value {
	v := Value{Where: f.Phase + "/" + comparison.FaultName(f)}
	switch value, over := m.OfFault(f); {
	case over:
		v.Value = value
	case f.Unended:
		v.missing, v.endless = fmt.Sprintf("the %s of %s had no measured end", m.Short, v.Where), true
	default:
		v.missing = fmt.Sprintf("%s has no %s (%s)", v.Where, m.Short, m.Unmeasured(f))
	}
	return v
}

// unended returns the values of the periods in a target's scope that never ended.
func (r *CheckedRun) unended(m metric.Metric, scope target.Scope) (values []Value) {
	for _, f := range r.Account.Faults {
		inScope := slices.ContainsFunc(scope.Clients, func(c target.Clients) bool { return c.Phase == f.Phase })
		if m.Actions != nil && m.AppliesTo(f) && f.Unended && inScope {
			values = append(values, periodValue(m, f))
		}
	}
	return values
}

// namedAsIn returns the run with the names that a target uses. An account has the stored names, so
// it is renamed if the target does not apply to those.
func (r *CheckedRun) namedAsIn(t target.Target) *CheckedRun {
	if len(r.Renamings) == 0 {
		return r
	}
	_, err := t.Select(r.Clients)
	if err == nil {
		return r
	}
	account := *r.Account
	account.Summaries = slices.Clone(account.Summaries)
	for i := range account.Summaries {
		r.Renamings.Apply(&account.Summaries[i])
	}
	renamed := *r
	renamed.Account = &account
	renamed.Clients = renamed.clientsOfSummaries()
	return &renamed
}

// Value is one value that must meet a target.
type Value struct {
	Phase   string // empty for the values of faults
	Where   string
	Value   float64
	missing string           // why there is no value
	atLeast bool             // the value is a lower bound
	endless bool             // the measured period never ended, which misses any limit
	invalid []record.Warning // the warnings that leave no value

	// cutShort is set if benchctl ended the measured period, so that the value can only miss a limit.
	cutShort judge.Obstacle
	// excuse is a cause other than the store, which may account for as much of the value as `excused`.
	excuse  judge.Obstacle
	excused float64

	Clients   []target.Clients // whose operations the value describes
	input     metric.Input     // from which a latency was computed
	errorRate float64          // of the operations in a total
	syncTime  bool             // the value describes the disk's syncs
	Tail      *ClassTail       // set if the value is judged together with those of other runs
}

// Known reports whether the value was measured, and no warning invalidates it.
func (v Value) Known() bool { return v.missing == "" && len(v.invalid) == 0 }

func (n RowName) String() string {
	return strings.Join(slices.DeleteFunc([]string{n.Phase, n.group, n.op}, func(name string) bool { return name == "" }), "/")
}

// Values returns the run's values for a target. The result is never empty.
func (r *CheckedRun) Values(t target.Target) []Value { return r.values(t, false) }

// values is like Values. With `despiteInvalid`, it also has the values that a warning invalidates.
func (r *CheckedRun) values(t target.Target, despiteInvalid bool) (values []Value) {
	r = r.namedAsIn(t)
	scope, err := t.Resolve(r.Clients)
	switch {
	case r.Verified == record.Violated:
		return []Value{{missing: "verification failed"}}
	case r.FilledDataDir(), r.RanOutOfMemory():
		return []Value{{missing: r.Warned(warning.DataDirFull.Code, warning.NodeOutOfMemory.Code).Message}}
	case r.State != record.Interrupted && r.unended(t.Metric, scope) != nil: // nodes that never came back also void the run
		return r.unended(t.Metric, scope)
	case r.State != record.Complete:
		return []Value{{missing: "its state is " + string(r.State)}}
	case r.LostNodes > 0:
		return []Value{{missing: "a node exited unexpectedly"}}
	case r.Unfilled() != "":
		return []Value{{missing: r.Unfilled()}}
	case err != nil:
		return []Value{{missing: cmp.Or(r.omits(t), err.Error())}}
	}
	for rest := scope.Clients; len(rest) > 0; {
		phase, n := rest[0].Phase, 1
		for n < len(rest) && rest[n].Phase == phase {
			n++
		}
		invalid := r.serverMetrics.WithoutHarmless(t.Metric.Name, r.VoidingStored(comparison.Part{Phase: phase, Op: scope.Op}))
		if t.Metric.Scope == metric.Fault || t.Metric.Anomaly && r.HasFaultsIn(phase) {
			invalid = r.VoidingFaultImpact(phase)
		}
		if r.Tails != nil && t.LimitsTime() { // they excuse a miss: see sizing.sizingStep.disturbance
			invalid = slices.DeleteFunc(invalid, judge.OnlySlows)
		}
		if t.Metric.Name == outageMetric && r.hasProbe(phase) { // see probedValue
			invalid = nil
		}
		for _, w := range r.Untested(t.Metric.Name, phase) { // a miss is still certain
			values = append(values, Value{missing: "phase " + phase + ": " + w.Message})
		}
		if len(invalid) > 0 {
			values = append(values, Value{invalid: invalid})
		}
		switch {
		case !despiteInvalid && slices.ContainsFunc(invalid, func(w record.Warning) bool { return !aboutFailures(w) }):
			// After other causes than failed operations, not even a miss is certain.
		case r.Tails != nil && t.LimitsPercentile():
			values = append(values, r.tailValues(t, phase)...)
		case t.Metric.Server != nil:
			values = append(values, r.serverValue(t, phase))
		case t.Metric.Scope == metric.Fault:
			values = append(values, r.faultValues(t.Metric, phase)...)
		case t.Metric.Scope == metric.Operation && t.Metric.Unit == metric.Nanoseconds, t.Metric.Group == metric.Arrivals:
			for _, c := range rest[:n] {
				values = append(values, r.groupValues(t, c, scope.Op)...)
			}
		default:
			values = append(values, r.total(t.Metric, rest[:n], scope.Op))
		}
		rest = rest[n:]
	}
	return values
}

// aboutFailures reports whether a warning only says that the store failed operations.
func aboutFailures(w record.Warning) bool {
	return w.Code == warning.OperationsFailed.Code || w.Code == warning.OperationNeverSucceeded.Code
}

// UnexpectedFailures returns the error rates of the operations in a target's scope, except those
// that are expected to fail.
func UnexpectedFailures(t target.Target, all []target.Target, runs []*CheckedRun) (failures []judge.Failures) {
	counts := map[RowName]difference.FailureCount{}
	var names []RowName
	for _, r := range runs {
		r = r.namedAsIn(t)
		scope, err := t.Resolve(r.Clients)
		if err != nil {
			continue // the target has no value
		}
		for _, c := range scope.Clients {
			for _, s := range r.rows(c, scope.Op) {
				name := RowName{c.Phase, c.Group, s.Op}
				if s.Errors > 0 && !slices.Contains(names, name) && !r.ExpectsFailures(name, all) {
					names = append(names, name)
				}
				counts[name] = difference.FailureCount{Failed: counts[name].Failed + s.Errors, Total: counts[name].Total + s.Errors + s.Ops}
			}
		}
	}
	for _, name := range names {
		failures = append(failures, judge.Failures{Operation: name.String(), Rate: counts[name].Rate()})
	}
	return failures
}

// ExpectsFailures reports whether a phase has faults, or a target limits an operation's
// error rate.
func (r *CheckedRun) ExpectsFailures(name RowName, targets []target.Target) bool {
	if slices.ContainsFunc(r.Account.Faults, func(f record.Fault) bool { return f.Phase == name.Phase }) {
		return true
	}
	return slices.ContainsFunc(targets, func(t target.Target) bool {
		scope, err := t.Resolve(r.Clients)
		if err != nil || t.Metric.Name != metric.ErrorRate {
			return false
		}
		coversOp := scope.Op == "" || scope.Op == name.op
		return coversOp && slices.ContainsFunc(scope.Clients, func(c target.Clients) bool { return c.Phase == name.Phase && c.Group == name.group })
	})
}

// rows returns a group's summaries in a phase for the operation `op`, or for all
// operations if `op` is empty.
func (r *CheckedRun) rows(c target.Clients, op string) (rows []record.Summary) {
	all, group := r.Account.Summaries, ""
	if len(r.members) > 1 {
		all, group = r.Account.GroupSummaries, c.Group
	}
	for i := range all {
		if s := &all[i]; s.Phase == c.Phase && s.Group == group && (op == "" || s.Op == op) {
			rows = append(rows, *s)
		}
	}
	return rows
}

// groupValues returns the values of one group. Latencies are never pooled, so that a
// frequent operation cannot hide a slow one.
func (r *CheckedRun) groupValues(t target.Target, c target.Clients, op string) (values []Value) {
	m := t.Metric
	if m.Group == metric.Arrivals {
		return []Value{r.total(m, []target.Clients{c}, op)}
	}
	for _, s := range r.rows(c, op) {
		name, in := RowName{c.Phase, c.Group, s.Op}, r.Input
		in.Summary = &s
		if row := r.countedRow(name); row != nil {
			in.Deviation = &row.Deviation
		}
		v := Value{Phase: name.Phase, Where: name.String(), Clients: []target.Clients{c}, input: in}
		var known bool
		switch v.Value, known = m.Value(in); {
		case known && m.NeedsCount() && metric.Uncounted(in.Run, &s):
			v.Value, v.missing = 0, fmt.Sprintf("%s of %s was imported without the number of requests", m.Name, name)
		case known:
		case m.FromSamples && r.Counted == nil:
			v.missing = m.Name + " needs the samples, which this run does not have"
		case r.Origin != nil || m.Group == metric.ErrorLatency:
			v.missing = fmt.Sprintf("%s has no %s", name, m.Name)
		default:
			v.missing = fmt.Sprintf("%s has %s, too few for %s", name, format.Count(int(s.Ops), "successful operation"), m.Name)
		}
		values = append(values, r.withFailures(t, name, v))
	}
	if values == nil {
		return []Value{{missing: fmt.Sprintf("%s has no results", RowName{c.Phase, c.Group, op})}}
	}
	return values
}

// total returns a metric of the operations of some groups in one phase, taken together.
func (r *CheckedRun) total(m metric.Metric, clients []target.Clients, op string) Value {
	name := RowName{Phase: clients[0].Phase, op: op}
	if len(clients) == 1 && (m.Scope == metric.Operation || m.Group == metric.Arrivals) {
		name.group = clients[0].Group
	}
	run := *r.Input.Run
	run.Threads = 0
	var rows []*comparison.Row
	for _, c := range clients {
		run.Threads += c.Threads
		for _, s := range r.rows(c, op) {
			if m.Name == metric.ErrorRate && metric.ErrorsUnknown(&run, &s) {
				return Value{missing: difference.UnstatedErrors}
			}
			if op != "" { // a total counts any operation that the target names
				s.Op = ""
			}
			rows = append(rows, &comparison.Row{ComparedRun: r.ComparedRun, Summary: &s})
		}
	}
	totals := comparison.Totals(rows)
	if len(totals) == 0 {
		return Value{missing: fmt.Sprintf("%s has no results", name)}
	}
	sum := *totals[0].Summary
	in := r.Input
	in.Summary, in.Run = &sum, &run
	if m.Group == metric.Arrivals && !clients[0].Search { // the result of a search is in the archive
		in.Offered = map[string]record.Offered{name.Phase: {Rate: clients[0].Offered}}
	}
	value, known := m.Value(in)
	switch {
	case known:
		return Value{
			Phase:     name.Phase,
			Where:     name.String(),
			Value:     value,
			atLeast:   m.Group == metric.Search && slices.Contains(r.Ceilings, name.Phase),
			Clients:   clients,
			errorRate: float64(sum.Errors) / float64(max(sum.Ops+sum.Errors, 1)),
		}
	case m.Recorded:
		return Value{missing: fmt.Sprintf("%s has no %s, which needs %s", name, m.Name, m.Needs)}
	case m.Group == metric.Resources:
		return Value{missing: fmt.Sprintf("%s has no %s, which needs deployed servers and a phase of at least a whole second", name, m.Name)}
	}
	return Value{missing: fmt.Sprintf("%s has no %s", name, m.Name)}
}

// serverValue returns the value of a server metric in one phase.
func (r *CheckedRun) serverValue(t target.Target, phase string) Value {
	name := t.Metric.Name
	value, missing := r.serverMetrics.Value(name, r.ID, phase)
	switch unit := r.serverMetrics.Defined[name].Unit; {
	case missing != "":
		return Value{missing: fmt.Sprintf("%s has no %s (%s)", phase, name, missing)}
	case unit != t.Metric.Unit && t.Limit != 0:
		return Value{missing: fmt.Sprintf("the limit has the wrong unit: %s is %s in %s", name, unit.Format(value), phase)}
	case slices.Contains(r.serverMetrics.Uncorrected, name):
		return Value{Phase: phase, Where: phase + ", including scrapes", Value: value}
	}
	return Value{Phase: phase, Where: phase, Value: value, syncTime: r.serverMetrics.Defined[name].IsSyncTime()}
}

// faultValues returns one value for each fault of a phase.
func (r *CheckedRun) faultValues(m metric.Metric, phase string) (values []Value) {
	for _, f := range r.Account.Faults {
		if f.Phase != phase || !m.AppliesTo(f) {
			continue
		}
		v := Value{Where: phase + "/" + comparison.FaultName(f)}
		if m.Actions != nil {
			v = periodValue(m, f)
		} else if f.NoFailover() {
			v = r.noFailoverValue(f)
		} else if m.Name == outageMetric {
			v = r.outageValue(f)
		} else if f.Recovery == nil {
			v.missing = "the impact of " + v.Where + " was not measured"
		} else if value, over := m.OfFault(f); over {
			v.Value = value
			if r.NeededLeader(f) {
				v.cutShort = judge.NoFailover(float64(f.Lifted - f.Injected))
			}
		} else {
			v.missing = fmt.Sprintf("the %s of %s had no measured end", m.Short, v.Where)
			v.endless = f.Recovery.FirstAck == nil || f.Recovery.RateBefore > 0
		}
		values = append(values, v)
	}
	if values == nil {
		return []Value{{missing: "no fault was injected in phase " + phase}}
	}
	return values
}

// omits returns why the run omitted all phases that a target applies to, or "" if it did not.
func (r *CheckedRun) omits(t target.Target) string {
	if _, err := t.Resolve(r.Clients); err == nil {
		return ""
	}
	if scope, err := t.Resolve(r.Declared); err == nil {
		for _, w := range r.OmittedPhases() {
			if w.Phase == scope.Clients[0].Phase {
				return "phase " + w.Phase + " was omitted: " + w.Strings["reason"]
			}
		}
	}
	return ""
}

// omittedBy reports whether a series has omitted the phases of a target. If all runs have, the
// target stays and is not judged, because the user has asked for a check that nothing performed.
func omittedBy(t target.Target, series, all []*CheckedRun) bool {
	executed := func(r *CheckedRun) bool { return r.omits(t) == "" }
	return !slices.ContainsFunc(series, executed) && slices.ContainsFunc(all, executed)
}
