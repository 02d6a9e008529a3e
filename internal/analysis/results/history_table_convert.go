package results

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file copies the conclusion of one experiment into a plain value. It judges nothing itself.

// resultBuilder converts a workload whose runs belong to one experiment.
type resultBuilder struct {
	*history.Measurement
	workload *concluded.Workload
	summary  *summary.Summary
	figure   workload.MetricName
	sideKey  string
	setups   map[string]history.Setup // by the name of a series
}

// HistoryResultOf returns the result of a workload for a table over time. Its runs must belong to one experiment.
func HistoryResultOf(w *concluded.Workload, environments []record.Environment) *history.Measurement {
	s := w.Summarize()
	b := resultBuilder{Measurement: newResult(w), workload: w, summary: s, figure: workload.MetricName(s.Metric.Name), sideKey: "store"}
	b.Metric = metric.Of(s.Metric.Name)
	b.Paired = !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return !r.Setup.Paired })
	if len(s.Invalid) > 0 {
		b.Invalid = s.Invalid[0].Code
		b.findInvalidRuns()
	}
	failures := s.Findings.Concerns.Failures
	if failures != nil {
		b.Failures = failures.String()
	}
	if difference.Contrast(w.Workload) == SetupKey {
		b.sideKey = SetupKey
	}
	b.findSetups()
	b.addValues(environments)
	if d := s.Differences; d != nil && slices.Equal(d.By, []string{b.sideKey}) {
		b.addRankings()
	}
	b.addSetupsClaim()
	if s.Findings.Conditions.OnlyPremises() {
		b.ignorePremises()
	}
	return b.Measurement
}

func (b *resultBuilder) findInvalidRuns() {
	b.InvalidRuns = map[int64]string{}
	for _, c := range b.summary.Invalid {
		for _, s := range b.workload.Series {
			if c.SeverityFor("", s.Name, comparison.Part{}) != record.SeverityInvalid {
				continue
			}
			for _, r := range s.Rows {
				b.InvalidRuns[r.ID] = c.Message
			}
		}
	}
}

func (b *resultBuilder) ignorePremises() {
	for _, c := range b.Cases {
		for i := range c.Leads {
			c.Leads[i].UnequalPremise = c.Leads[i].Incomparable
			c.Leads[i].Incomparable = false
		}
	}
}

// newResult returns a result with the settings that all runs of a workload share.
func newResult(w *concluded.Workload) *history.Measurement {
	r := &history.Measurement{Workload: w.Name + "@" + strconv.Itoa(w.Version), Settings: map[string]string{}}
	for _, run := range w.Runs {
		r.Runs = append(r.Runs, run.ID)
	}
	for _, name := range selection.KeysOf(w.Runs) {
		if name == hardware.MountKey {
			continue
		}
		key, _ := selection.Lookup(name)
		ofSizing := ramp.IsParam(strings.TrimPrefix(name, selection.ParamPrefix))
		if key.Role != selection.Always && key.Role != selection.Single && !isCondition(name) && !ofSizing && !selection.Varies(w.Runs, name) {
			r.Settings[name] = w.Runs[0].Value(name)
		}
	}
	return r
}

// isCondition reports whether a table goes on when a key changes, and names that change.
func isCondition(key string) bool {
	switch key {
	case selection.ParamPrefix + "duration", selection.ParamPrefix + "warmup", selection.Paired:
		return true
	}
	return history.KindOf(key) != ""
}

func subjectOf(names storename.Names, side string, r *comparison.ComparedRun, environments []record.Environment) history.Subject {
	s := history.Subject{Side: side, Store: r.Store, Conditions: r.InHistory().Methods(), RunID: r.ID, Names: names}
	s.Version = VersionOf(r.Run)
	for _, key := range selection.KeysOf([]*comparison.ComparedRun{r}) {
		if isCondition(key) {
			s.Conditions[key] = r.Value(key)
		}
	}
	s.Conditions[history.VersionKey] = s.Version
	s.Conditions[dimension.SharingKey] = r.Value(dimension.SharingKey) // it has a value even if the driver lacks the option
	local := r.Value(history.MachineKey) == r.Value("controller")
	if i := slices.IndexFunc(environments, func(e record.Environment) bool { return e.ID == r.Environment }); local && i >= 0 {
		maps.Copy(s.Conditions, history.HostOf(environments[i]).Conditions())
	}
	return s
}

// VersionOf returns the version of a run's store, without the store's name.
func VersionOf(r *record.Run) string {
	name, number, named := strings.Cut(r.StoreVersion, " ")
	if named && strings.EqualFold(name, storename.Driver(r.Store)) {
		return number
	}
	return r.StoreVersion
}

// findSetups describes the setup of each series by the keys that vary among the series of one side.
func (b *resultBuilder) findSetups() {
	runs := make([]*comparison.ComparedRun, len(b.workload.Series))
	for i, s := range b.workload.Series {
		runs[i] = s.Rows[0].ComparedRun
	}
	variesWithin := func(key string, groups ...string) bool {
		return slices.ContainsFunc(selection.GroupBy(runs, groups...), func(g selection.Group[*comparison.ComparedRun]) bool {
			return selection.Varies(g.Rows, key)
		})
	}
	isShared := func(key string) bool { return variesWithin(key, b.sideKey) || !selection.Varies(runs, key) }
	settings := moreslices.Filter(b.workload.Keys, func(key string) bool { return variesWithin(key, b.sideKey, "nodes", "threads") })
	hasNodes := isShared("nodes")
	hasThreads := isShared("threads") && !b.workload.Grouped()
	b.setups = map[string]history.Setup{}
	for i, r := range runs {
		var values []string
		for _, key := range settings {
			value := r.Value(key)
			values = append(values, format.If(key != dimension.SharingKey || value != dimension.NoSharing, value))
		}
		setup := history.Setup{Settings: selection.Name(settings, values)}
		if slices.Equal(settings, []string{dimension.SharingKey}) && values[0] != "" {
			setup.Settings = dimension.DescribeSharing(values[0])
		}
		if hasNodes {
			setup.Nodes = r.Nodes
		}
		if hasThreads {
			setup.Threads = r.Threads
		}
		b.setups[b.workload.Series[i].Name] = setup
	}
}

func (b *resultBuilder) operationOf(p comparison.Part) history.Operation {
	op := history.Operation{Phase: p.Phase, Group: p.Group, Op: p.Op, Name: p.Name}
	if b.figure.OfPhase() {
		op.Op = ""
	}
	return op
}

// caseOf returns the case of a series and a part, or nil.
func (b *resultBuilder) caseOf(series string, p comparison.Part) *history.Case {
	setup, known := b.setups[series]
	i := slices.IndexFunc(b.Cases, func(c history.Case) bool { return c.Setup == setup && c.Is(b.operationOf(p)) })
	if i < 0 || !known {
		return nil
	}
	return &b.Cases[i]
}

func (b *resultBuilder) addValues(environments []record.Environment) {
	const maxParts = 20 // imported benchmarks can have thousands
	parts := b.workload.ResultsOf(b.figure)
	for _, s := range b.workload.Series {
		run := s.Rows[0].ComparedRun
		subject := subjectOf(b.workload.Names, run.Value(b.sideKey), run, environments)
		for _, p := range parts[:min(len(parts), maxParts)] {
			estimate := s.Answer(b.figure, p)
			if estimate.N == 0 {
				continue
			}
			if b.caseOf(s.Name, p) == nil {
				b.Cases = append(b.Cases, history.Case{Setup: b.setups[s.Name], Operation: b.operationOf(p), Once: run.Once})
			}
			c := b.caseOf(s.Name, p)
			value := history.Value{Subject: subject, Estimate: estimate}
			for _, op := range b.operationsOf(p) {
				p99 := s.Answer(workload.FigureP99, op)
				if p99.N > 0 && p99.Value > value.P99.Value {
					value.P99 = p99
				}
			}
			c.Values = append(c.Values, value)
		}
	}
}

// operationsOf returns the operations that a value of the primary metric covers.
func (b *resultBuilder) operationsOf(p comparison.Part) []comparison.Part {
	if !b.figure.OfPhase() {
		return []comparison.Part{p}
	}
	return moreslices.Filter(b.workload.Counted(), func(op comparison.Part) bool {
		return op.Phase == p.Phase && (p.Group == "" || op.Group == p.Group)
	})
}

// addRankings takes the leads from the rankings. The operations of a mixed phase share a case, which
// gets the leads of the most frequent one.
func (b *resultBuilder) addRankings() {
	d := b.summary.Differences
	names := map[string]string{}
	for i, side := range d.Sides {
		names[d.Name(i)] = side.Name
	}
	frequencies := map[*history.Case]float64{}
	for _, r := range b.summary.Ranking {
		c := b.caseOf(b.seriesOf(r), comparison.Part{Phase: r.Phase, Group: r.Group, Op: r.Op})
		if c == nil || r.Metric != "" || r.Entries[0].Estimate.Value < frequencies[c] {
			continue
		}
		frequencies[c] = r.Entries[0].Estimate.Value
		c.Leads = nil
		for _, e := range r.Entries {
			if e.Ratio != nil {
				c.Leads = append(c.Leads, leadOf(names[e.Versus], names[e.Side], *e.Ratio, e.Group > 0))
			}
		}
		for _, rivalry := range r.Pairs {
			c.Leads = append(c.Leads, leadOf(names[rivalry.Versus], names[rivalry.Side], rivalry.Ratio, false))
		}
	}
}

// seriesOf returns the name of a series that a ranking covers, or "".
func (b *resultBuilder) seriesOf(r summary.Ranking) string {
	for _, s := range b.workload.Series {
		if slices.EqualFunc(b.summary.Keys, r.Values, func(key, value string) bool { return s.Rows[0].Value(key) == value }) {
			return s.Name
		}
	}
	return ""
}

func leadOf(versus, side string, ratio finding.Ratio, incomparable bool) history.Lead {
	if ratio.Value < 1 {
		return history.Lead{Ahead: side, Behind: versus, Ratio: ratio.Inverse(), Incomparable: incomparable}
	}
	return history.Lead{Ahead: versus, Behind: side, Ratio: ratio, Incomparable: incomparable}
}

// addSetupsClaim replaces the leads and names with those of the table of setups, if the answer has that table.
func (b *resultBuilder) addSetupsClaim() {
	claim := b.summary.Findings.BySetup
	bySetup := claim.All != nil
	if !bySetup {
		return
	}
	var main history.Setup
	for i, setup := range claim.All {
		series := slices.Max(setup.Series) // any but ""
		if i == claim.Main {
			main = b.setups[series]
		}
		for _, r := range setup.Results {
			first := r.Operations[0]
			c := b.caseOf(series, comparison.Part{Phase: first.Phase, Op: first.Op})
			if c == nil || r.Combined {
				continue
			}
			if len(r.Operations) == 1 {
				c.Name = first.Name
			}
			c.Leads = nil
			for _, p := range r.Pairs {
				c.Leads = append(c.Leads, history.Lead{Ahead: p.Ahead, Behind: p.Behind, Ratio: p.Ratio, Incomparable: p.Incomparable != ""})
			}
			// The largest lead comes first, because scripts take the winner from it.
			slices.SortStableFunc(c.Leads, func(x, y history.Lead) int { return cmp.Compare(y.Ratio.Value, x.Ratio.Value) })
		}
	}
	isOther := func(c history.Case) bool { return c.Setup != main }
	others := moreslices.Filter(b.Cases, isOther)
	b.Cases = append(slices.DeleteFunc(b.Cases, isOther), others...) // the main setup comes first
}
