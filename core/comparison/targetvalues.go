package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// targetValue is one value that must meet a target.
type targetValue struct {
	phase   string // empty for the values of faults
	where   string
	value   float64
	missing string           // why there is no value
	atLeast bool             // the value is a lower bound
	endless bool             // the measured period never ended, which misses any limit
	invalid []record.Warning // the warnings that leave no value

	// cutShort is set if benchctl ended the measured period, so that the value can only miss a limit.
	cutShort gate.Obstacle
	// excuse is a cause other than the store, which may account for as much of the value as `excused`.
	excuse  gate.Obstacle
	excused float64

	clients   []target.Clients // whose operations the value describes
	input     metric.Input     // from which a latency was computed
	errorRate float64          // of the operations in a total
	syncTime  bool             // the value describes the disk's syncs
	tail      *classTail       // set if the value is judged together with those of other runs
}

func (v targetValue) known() bool { return v.missing == "" && len(v.invalid) == 0 }

func (n rowName) String() string {
	return strings.Join(slices.DeleteFunc([]string{n.phase, n.group, n.op}, func(name string) bool { return name == "" }), "/")
}

// values returns the run's values for a target. The result is never empty.
func (r *targetRun) values(t target.Target) (values []targetValue) {
	r = r.namedAsIn(t)
	scope, err := t.Resolve(r.clients)
	switch {
	case r.Verified == record.Violated:
		return []targetValue{{missing: "verification failed"}}
	case r.filledDataDir(), r.killedForMemory():
		return []targetValue{{missing: r.warned(warning.DataDirFull.Code, warning.NodeOutOfMemory.Code).Message}}
	case r.State != record.Interrupted && r.unended(t.Metric, scope) != nil: // nodes that never came back also void the run
		return r.unended(t.Metric, scope)
	case r.State != record.Complete:
		return []targetValue{{missing: "its state is " + string(r.State)}}
	case r.LostNodes > 0:
		return []targetValue{{missing: "a node exited unexpectedly"}}
	case r.unfilled() != "":
		return []targetValue{{missing: r.unfilled()}}
	case err != nil:
		return []targetValue{{missing: cmp.Or(r.omits(t), err.Error())}}
	}
	for rest := scope.Clients; len(rest) > 0; {
		phase, n := rest[0].Phase, 1
		for n < len(rest) && rest[n].Phase == phase {
			n++
		}
		invalid := r.serverMetrics.withoutHarmless(t.Metric.Name, r.voidingStored(Part{Phase: phase, Op: scope.Op}))
		if t.Metric.Scope == metric.Fault || t.Metric.Anomaly && r.hasFaultsIn(phase) {
			invalid = r.voidingFaultImpact(phase)
		}
		if r.tails != nil && t.LimitsTime() { // they excuse a miss: see sizingStep.disturbance
			invalid = slices.DeleteFunc(invalid, gate.OnlySlows)
		}
		if t.Metric.Name == outageMetric && r.hasProbe(phase) { // see probedValue
			invalid = nil
		}
		for _, w := range r.untested(t.Metric.Name, phase) { // a miss is still certain
			values = append(values, targetValue{missing: "phase " + phase + ": " + w.Message})
		}
		if len(invalid) > 0 {
			values = append(values, targetValue{invalid: invalid})
		}
		switch {
		case slices.ContainsFunc(invalid, func(w record.Warning) bool { return !aboutFailures(w) }):
			// After other causes than failed operations, not even a miss is certain.
		case r.tails != nil && t.LimitsPercentile():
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

// unexpectedFailures returns the error rates of the operations in a target's scope, except those
// that are expected to fail.
func unexpectedFailures(t target.Target, all []target.Target, runs []*targetRun) (failures []gate.Failures) {
	counts := map[rowName]failureCount{}
	var names []rowName
	for _, r := range runs {
		r = r.namedAsIn(t)
		scope, err := t.Resolve(r.clients)
		if err != nil {
			continue // the target has no value
		}
		for _, c := range scope.Clients {
			for _, s := range r.rows(c, scope.Op) {
				name := rowName{c.Phase, c.Group, s.Op}
				if s.Errors > 0 && !slices.Contains(names, name) && !r.expectsFailures(name, all) {
					names = append(names, name)
				}
				counts[name] = failureCount{counts[name].failed + s.Errors, counts[name].total + s.Errors + s.Ops}
			}
		}
	}
	for _, name := range names {
		failures = append(failures, gate.Failures{Operation: name.String(), Rate: counts[name].rate()})
	}
	return failures
}

// expectsFailures reports whether a phase has faults, or a target limits an operation's
// error rate.
func (r *targetRun) expectsFailures(name rowName, targets []target.Target) bool {
	if slices.ContainsFunc(r.account.Faults, func(f record.Fault) bool { return f.Phase == name.phase }) {
		return true
	}
	return slices.ContainsFunc(targets, func(t target.Target) bool {
		scope, err := t.Resolve(r.clients)
		return t.Metric.Name == errorRate && err == nil && (scope.Op == "" || scope.Op == name.op) &&
			slices.ContainsFunc(scope.Clients, func(c target.Clients) bool { return c.Phase == name.phase && c.Group == name.group })
	})
}

// rows returns a group's summaries in a phase for the operation `op`, or for all
// operations if `op` is empty.
func (r *targetRun) rows(c target.Clients, op string) (rows []record.Summary) {
	all, group := r.account.Summaries, ""
	if len(r.members) > 1 {
		all, group = r.account.GroupSummaries, c.Group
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
func (r *targetRun) groupValues(t target.Target, c target.Clients, op string) (values []targetValue) {
	m := t.Metric
	if m.Group == metric.Arrivals {
		return []targetValue{r.total(m, []target.Clients{c}, op)}
	}
	for _, s := range r.rows(c, op) {
		name, in := rowName{c.Phase, c.Group, s.Op}, r.input
		in.Summary = &s
		if row := r.countedRow(name); row != nil {
			in.Deviation = &row.Deviation
		}
		v := targetValue{phase: name.phase, where: name.String(), clients: []target.Clients{c}, input: in}
		var known bool
		switch v.value, known = m.Value(in); {
		case known && m.NeedsCount() && metric.Uncounted(in.Run, &s):
			v.value, v.missing = 0, fmt.Sprintf("%s of %s was imported without the number of requests", m.Name, name)
		case known:
		case m.FromSamples && r.counted == nil:
			v.missing = m.Name + " needs the samples, which this run does not have"
		case r.Origin != nil || m.Group == metric.ErrorLatency:
			v.missing = fmt.Sprintf("%s has no %s", name, m.Name)
		default:
			v.missing = fmt.Sprintf("%s has %s, too few for %s", name, format.Count(int(s.Ops), "successful operation"), m.Name)
		}
		values = append(values, r.withFailures(t, name, v))
	}
	if values == nil {
		return []targetValue{{missing: fmt.Sprintf("%s has no results", rowName{c.Phase, c.Group, op})}}
	}
	return values
}

// total returns a metric of the operations of some groups in one phase, taken together.
func (r *targetRun) total(m metric.Metric, clients []target.Clients, op string) targetValue {
	name := rowName{phase: clients[0].Phase, op: op}
	if len(clients) == 1 && (m.Scope == metric.Operation || m.Group == metric.Arrivals) {
		name.group = clients[0].Group
	}
	run := *r.input.Run
	run.Threads = 0
	var rows []*Row
	for _, c := range clients {
		run.Threads += c.Threads
		for _, s := range r.rows(c, op) {
			if m.Name == errorRate && metric.ErrorsUnknown(&run, &s) {
				return targetValue{missing: unstatedErrors}
			}
			if op != "" { // a total counts any operation that the target names
				s.Op = ""
			}
			rows = append(rows, &Row{r.Run, &s})
		}
	}
	totals := Totals(rows)
	if len(totals) == 0 {
		return targetValue{missing: fmt.Sprintf("%s has no results", name)}
	}
	sum := *totals[0].Summary
	in := r.input
	in.Summary, in.Run = &sum, &run
	if m.Group == metric.Arrivals && !clients[0].Search { // the result of a search is in the archive
		in.Offered = map[string]record.Offered{name.phase: {Rate: clients[0].Offered}}
	}
	value, known := m.Value(in)
	switch {
	case known:
		return targetValue{
			phase:     name.phase,
			where:     name.String(),
			value:     value,
			atLeast:   m.Group == metric.Search && slices.Contains(r.ceilings, name.phase),
			clients:   clients,
			errorRate: float64(sum.Errors) / float64(max(sum.Ops+sum.Errors, 1)),
		}
	case m.Recorded:
		return targetValue{missing: fmt.Sprintf("%s has no %s, which needs %s", name, m.Name, m.Needs)}
	case m.Group == metric.Resources:
		return targetValue{missing: fmt.Sprintf("%s has no %s, which needs deployed servers and a phase of at least a whole second", name, m.Name)}
	}
	return targetValue{missing: fmt.Sprintf("%s has no %s", name, m.Name)}
}

// serverValue returns the value of a server metric in one phase.
func (r *targetRun) serverValue(t target.Target, phase string) targetValue {
	name := t.Metric.Name
	value, missing := r.serverMetrics.value(name, r.ID, phase)
	switch unit := r.serverMetrics.defined[name].Unit; {
	case missing != "":
		return targetValue{missing: fmt.Sprintf("%s has no %s (%s)", phase, name, missing)}
	case unit != t.Metric.Unit && t.Limit != 0:
		return targetValue{missing: fmt.Sprintf("the limit has the wrong unit: %s is %s in %s", name, unit.Format(value), phase)}
	case slices.Contains(r.serverMetrics.uncorrected, name):
		return targetValue{phase: phase, where: phase + ", including scrapes", value: value}
	}
	return targetValue{phase: phase, where: phase, value: value, syncTime: r.serverMetrics.defined[name].IsSyncTime()}
}

// faultValues returns one value for each fault of a phase.
func (r *targetRun) faultValues(m metric.Metric, phase string) (values []targetValue) {
	for _, f := range r.account.Faults {
		if f.Phase != phase || !m.AppliesTo(f) {
			continue
		}
		v := targetValue{where: phase + "/" + FaultName(f)}
		if m.Actions != nil {
			v = periodValue(m, f)
		} else if m.Name == outageMetric {
			v = r.outageValue(f)
		} else if f.Recovery == nil {
			v.missing = "the impact of " + v.where + " was not measured"
		} else if value, over := m.OfFault(f); over {
			v.value = value
			if r.neededLeader(f) {
				v.cutShort = gate.NoFailover(float64(f.Lifted - f.Injected))
			}
		} else {
			v.missing = fmt.Sprintf("the %s of %s had no measured end", m.Short, v.where)
			v.endless = f.Recovery.FirstAck == nil || f.Recovery.RateBefore > 0
		}
		values = append(values, v)
	}
	if values == nil {
		return []targetValue{{missing: "no fault was injected in phase " + phase}}
	}
	return values
}
