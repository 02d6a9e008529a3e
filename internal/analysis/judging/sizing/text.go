package sizing

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// RemedyForTooClose says what to do about a result that is too close to its limit to be judged.
func (s *Sizing) RemedyForTooClose(c *Candidate) string {
	command := cmp.Or(c.longerCommand, s.LongerCommand)
	if command == "" {
		return "measure for longer, by raising the workload's duration"
	}
	return "measure for longer: " + command
}

// Finding returns the facts from which package finding writes the answer of the sizing.
func (s *Sizing) Finding() finding.Sizing {
	found := finding.Sizing{Targets: len(s.Measures), Writes: s.Writes, Reads: s.Reads, Remote: s.Remote()}
	for _, c := range s.Candidates {
		found.Candidates = append(found.Candidates, finding.SizedCandidate{
			Store:          c.withSettings(c.StoreLabel()),
			Nodes:          c.Nodes,
			Survives:       c.survivesFailure(),
			Name:           c.Label(),
			Status:         c.status(),
			Headroom:       orZero(c.Headroom),
			MachineLimited: c.MachineLimited,
		})
	}
	return found
}

// Unsteady reports whether some run's warm-up ended before the store's performance had settled.
func (c *Candidate) Unsteady() bool {
	isUnsteady := func(r *targetcheck.CheckedRun) bool { return r.WarmUpWarning().Code != "" }
	return slices.ContainsFunc(c.Results(), func(own *Candidate) bool { return slices.ContainsFunc(own.Runs, isUnsteady) })
}

func orZero(value *float64) float64 { return *cmp.Or(value, new(0.0)) }

// Target returns the target of a measure in words, such as "p99 < 50 ms".
func (s *Sizing) Target(m CapacityMeasure) string {
	return comparison.DescribeTarget(s.targets[m.Name])
}

// WhoMeets returns the sentences on who meets the targets at the stated load.
func (s *Sizing) WhoMeets() []string { return s.targetStatuses().Sentences() }

// targetStatuses returns the status of each target for each candidate that has a result.
func (s *Sizing) targetStatuses() (found finding.Targets) {
	for _, m := range s.Measures {
		found.Names = append(found.Names, s.Target(m))
	}
	var runs []*comparison.ComparedRun
	for _, c := range s.Candidates {
		if c.Result == StepNotRun || len(s.Measures) == 0 {
			continue
		}
		named := finding.Candidate{Store: c.StoreLabel(), Settings: c.Settings, Statuses: map[string]judge.Status{}}
		named.Size[finding.Nodes] = strconv.Itoa(c.Nodes)
		deciding := CapacityStep{Runs: slices.Concat(c.Stated().Deciding(), c.Failover)}
		specific := slices.ContainsFunc(s.Measures, deciding.Misses)
		for _, m := range s.Measures {
			status := c.status()
			if c.Result == StepTooClose {
				status = judge.Inconclusive
			} else if specific && !deciding.Misses(m) {
				status = judge.TargetNotJudged // the misses decide
			}
			named.Statuses[s.Target(m)] = status
		}
		found.Candidates = append(found.Candidates, named)
		for _, r := range c.Runs {
			runs = append(runs, r.ComparedRun)
		}
	}
	if len(runs) > 0 {
		targetcheck.NoteSharedConditions(&found, runs)
	}
	return found
}

// Describe sets the details and the conditions.
func (s *Sizing) Describe() {
	var runs []*comparison.ComparedRun
	for _, c := range s.Candidates {
		if verdicts := c.describeVerdicts(); verdicts != "" {
			s.Details = append(s.Details, verdicts)
		}
	}
	for _, c := range s.Results() {
		s.Details = append(s.Details, c.details()...)
		for _, r := range c.Runs {
			runs = append(runs, r.ComparedRun)
			for _, w := range r.OmittedPhases() {
				s.noteOmitted(w)
			}
		}
	}
	if len(runs) > 0 {
		s.compareGuarantees(runs)
		s.Conditions = []string{describeSizedLoad(runs, nil), s.Guarantees}
		s.briefLoad = describeSizedLoad(runs, DefaultParams(s.definitions[runs[0].WorkloadSHA256]))
		s.Machines = comparison.DescribeRemoteMachines(runs)
	}
	if s.RaisedWrites+s.RaisedReads > 0 {
		s.Conditions = slices.Insert(s.Conditions, 0, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
	}
}

// compareGuarantees finds the candidates that are not like for like. Other clients count only between experiments,
// because within one they are the user's subject.
func (s *Sizing) compareGuarantees(runs []*comparison.ComparedRun) {
	sentence, unlike := describeSizedGuarantees(runs)
	s.Guarantees = sentence
	s.unlikeIn = format.If(unlike, "guarantees")
	otherClients := slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return !question.SameClients(r, runs[0]) })
	if !unlike && otherClients && s.Experiments != nil {
		s.unlikeIn = "clients"
		s.Guarantees = "This is " + s.StateUnlike() + ". " + sentence
	}
	for _, c := range s.Candidates {
		c.Unlike = !s.LikeForLike() && (c.run() == nil || question.StandsApart(c.run(), s.setups(), question.Comparable))
	}
}

// ReservedMemory names the options that reserve the memory of candidates, such as "zookeeper.heap=512m",
// or returns "".
func (s *Sizing) ReservedMemory() string {
	var options []string
	for _, c := range s.Candidates {
		if c.Memory != nil && len(c.Runs) > 0 && c.Runs[0].ReservedMemory() != "" {
			options = append(options, c.Store+"."+c.Runs[0].ReservedMemory())
		}
	}
	return comparison.JoinOptions(options...)
}

// Observed returns a sentence on how long the stated load was measured, or "" if it was not.
func (s *Sizing) Observed() string {
	var lengths []time.Duration
	for _, c := range s.Results() {
		if c.Observed > 0 {
			lengths = append(lengths, c.Observed)
		}
	}
	if lengths == nil {
		return ""
	}
	return finding.StateObserved(slices.Min(lengths), slices.Max(lengths))
}

func (s *Sizing) noteOmitted(w record.Warning) {
	what := "Higher loads were"
	if role := ramp.RoleOf(w.Phase); role.Failover {
		what = "The failover was"
	} else if !role.Added() {
		what = "Phase " + w.Phase + " was"
	}
	detail := fmt.Sprintf("%s omitted where %s.", what, w.Strings["reason"])
	if ramp.RoleOf(w.Phase).Silent && !slices.Contains(s.Details, detail) { // the crash was possible
		detail = fmt.Sprintf("The silent leader was omitted (%s).", w.Strings["reason"])
	}
	if !slices.Contains(s.Details, detail) {
		s.Details = append(s.Details, detail)
	}
}

// details returns what the table of candidates cannot show.
func (c *Candidate) details() (details []string) {
	add := func(detail string) { details = append(details, c.Label()+": "+detail+".") }
	stated := c.Stated()
	switch {
	case c.Violated:
		add("it lost or contradicted an acknowledged operation")
	case stated.Result == StepPass && len(stated.Runs) == 1:
		add(finding.RestsOnOneRun)
	case slices.ContainsFunc(stated.Deciding(), needsCause), slices.Contains(c.fatal, ramp.Stated):
		add(describeSizingStep(stated))
	}
	for _, step := range c.Steps {
		if step.Size != ramp.Stated && slices.Contains(c.fatal, step.Size) {
			add(describeSizingStep(step))
		}
	}
	for _, detail := range slices.Concat(c.hostDetails(), c.failoverDetails()) {
		add(detail)
	}
	if len(c.Unusable) > 0 && !c.Violated {
		first := slices.Min(slices.Collect(maps.Keys(c.Unusable)))
		add(format.Count(len(c.Unusable), "run") + " gave no result (" + c.Unusable[first] + ")")
	}
	for _, doubt := range c.outageDoubts() {
		add(doubt)
	}
	for _, r := range c.Runs {
		if w := r.WarmUpWarning(); w.Code != "" && stated.Result != StepPass {
			add(comparison.WithNames(w, c.Names).Message)
			break
		}
	}
	return details
}

// needsCause reports whether a run did not pass for a reason that neither its values nor the sentences
// on the test bed give.
func needsCause(r CapacityRun) bool {
	valuesShowCause := len(r.Missed) > 0 && len(r.Values) > 0
	return r.Result != StepPass && !r.SharedCores && !r.tooFar() && !valuesShowCause
}

func describeSizingStep(s CapacityStep) string {
	if s.Cause != "" {
		return "at " + finding.StateMultiple(s.Size) + ", " + s.Cause
	}
	i := slices.IndexFunc(s.Runs, needsCause)
	if i < 0 {
		i = slices.IndexFunc(s.Runs, func(r CapacityRun) bool { return r.Result != StepPass })
	}
	run := s.Runs[i]
	text := "at " + finding.StateMultiple(s.Size)
	if n := s.count(run.Result); n < len(s.Runs) {
		text += fmt.Sprintf(", in %d of %d runs", n, len(s.Runs))
	}
	return text + ", " + run.Cause
}

// BriefLoad states the workload as Conditions does, but omits the parameters that have their defaults.
func (s *Sizing) BriefLoad() string { return strings.TrimSuffix(s.briefLoad, ".") }

// DefaultParams returns the defaults of a workload's parameters, or nil if they are unknown.
func DefaultParams(d *workload.Definition) map[string]string {
	if d == nil {
		return nil
	}
	_, params, err := d.Bind(nil)
	if err != nil {
		return nil
	}
	return params
}

// describeSizedLoad states the workload, and the conditions that all runs share. It omits the
// parameters that have the given defaults.
func describeSizedLoad(runs []*comparison.ComparedRun, defaults map[string]string) string {
	first := runs[0]
	var params []string
	for _, name := range slices.Sorted(maps.Keys(first.Params)) {
		if !runchoice.IsMethod(selection.ParamPrefix+name) && first.Params[name] != defaults[name] {
			params = append(params, name+"="+first.Params[name])
		}
	}
	parts := []string{"Workload " + first.Workload}
	if len(params) > 0 {
		parts[0] += " (" + strings.Join(params, ", ") + ")"
	}
	for _, d := range dimension.All {
		value := d.Of(first.Setup)
		differs := slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return d.Of(r.Setup) != value })
		switch {
		case differs || value == d.Default:
		case d == dimension.NodeHosts && first.Bed != nil: // see Sizing.Machines
		case d.Condition != nil:
			parts = append(parts, d.Condition(value))
		case d != dimension.Reads: // the guarantees state the read mode
			parts = append(parts, d.Describe(value))
		}
	}
	if first.Setup.External {
		parts = append(parts, "on an existing cluster")
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ") + "."
}

// describeSizedGuarantees says whether the candidates are like for like.
func describeSizedGuarantees(runs []*comparison.ComparedRun) (sentence string, unlike bool) {
	compared := moreslices.Filter(runs, func(r *comparison.ComparedRun) bool { return r.Promise != "" })
	if len(compared) == 0 {
		compared = runs
	}
	var first comparison.Conditions
	first.Add(compared[0])
	reason := ""
	for _, r := range compared {
		var own comparison.Conditions
		own.Add(r)
		if r.Store != compared[0].Store || r.Promise != compared[0].Promise {
			reason = cmp.Or(reason, comparison.Incomparable(first.Differ(own)))
		}
	}
	if reason != "" {
		return "This is not like for like, because of " + reason + ": " + strings.Join(comparison.DescribeGuarantees(compared), "; ") + ".", true
	}
	declared := comparison.DeclaredSetup{Setup: *compared[0].Setup, Guarantees: *compared[0].Guarantees}
	return finding.StateGuarantees([]string{cmp.Or(compared[0].Promise, declared.Conditions().Promises[0])}), false
}

// FormatHeadroom returns the bounds of the headroom, as in "2–4×" or "≥ 4×".
func (c *Candidate) FormatHeadroom() string {
	switch {
	case c.Headroom != nil && c.MissedAt != nil:
		return format.Exact(*c.Headroom) + "–" + format.Exact(*c.MissedAt) + "×"
	case c.Headroom != nil:
		return "≥ " + format.Exact(*c.Headroom) + "×"
	case c.MissedAt != nil:
		return "< " + format.Exact(*c.MissedAt) + "×"
	}
	return "–"
}

// BriefGuarantees is like Guarantees. For several experiments, it omits the drivers' notes, so that all candidates fit a screen.
func (s *Sizing) BriefGuarantees() string {
	if s.Experiments == nil || !selection.Varies(s.setups(), comparison.PromiseKey) {
		return s.Guarantees
	}
	var clauses []string
	for _, g := range selection.GroupBy(s.setups(), comparison.PromiseKey) {
		clauses = append(clauses, finding.List(s.Candidates[0].Names.Each(selection.ValuesOf(g.Rows, "store")))+": "+cmp.Or(g.Values[0], "unknown"))
	}
	return "This is " + s.StateUnlike() + " (" + strings.Join(clauses, "; ") + ")."
}
