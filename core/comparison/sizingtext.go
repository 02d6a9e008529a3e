package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/headroom"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Verdict returns the verdict of a sizing experiment, in which verification failed in `violated` runs.
// It is a pass if the experiment has ended and some candidate meets the targets.
func (s *Sizing) Verdict(violated int) *FinalVerdict {
	s.violated = violated
	attempts := Attempts{Violated: violated}
	for _, c := range s.Candidates {
		c.failovers = finding.NewFailing(c.failures())
		if len(c.needed(s.Measures, c.unattempted)) > 0 {
			attempts.Missing++
		}
	}
	found := s.finding()
	var each []gate.Status
	for _, c := range found.Candidates {
		each = append(each, c.Status)
	}
	tally := attempts.tally()
	tally.Results = []gate.Decision{{Status: headroom.Decide(each)}}
	found.Status = tally.Status()
	s.Recommendation = found.Recommendation()
	v := &FinalVerdict{
		Status:    statuses[found.Status],
		Headline:  found.Headline(),
		Findings:  slices.Concat(s.WhoMeets(), s.stateNoFailover(), found.Limited(), s.failoverFinding().Warnings()),
		Obstacles: Attempts{Violated: violated}.Obstacles(),
		Sizing:    s,
	}
	if s.LoadTooFar() {
		v.Findings = append(v.Findings, phrase.Capitalize(s.distanceCause())+".")
	}
	for _, m := range s.Measures {
		v.Required = append(v.Required, m.Target)
	}
	if found.Status != gate.Passed { // the targets pass only together
		v.Missed = v.Required
	}
	if attempts.Missing > 0 {
		v.Obstacles = append(v.Obstacles, "more runs could change the result of "+format.Count(attempts.Missing, "candidate"))
	}
	for _, c := range s.Candidates {
		if len(c.unusable) > 0 && !c.violated {
			v.noteRemedies(remedyForUnusable)
		}
		if c.changedHosts() {
			v.noteRemedies(gate.ChangedHosts().Remedy)
		}
		for _, r := range slices.Concat(c.Stated().deciding(), c.Failover) {
			if r.Result == StepTooClose && attempts.Missing == 0 {
				v.noteRemedies(s.remedyForTooClose())
			}
			if r.Result == StepNotJudged && (!r.sharedCores || s.Remote()) {
				v.noteRemedies(r.advice)
			}
		}
	}
	return v
}

func (s *Sizing) remedyForTooClose() string {
	if s.LongerCommand == "" {
		return "measure for longer, by raising the workload's duration"
	}
	return "measure for longer: " + s.LongerCommand
}

func (s *Sizing) finding() finding.Sizing {
	found := finding.Sizing{Targets: len(s.Measures), Writes: s.Writes, Reads: s.Reads, Remote: s.Remote()}
	for _, c := range s.Candidates {
		found.Candidates = append(found.Candidates, finding.SizedCandidate{
			Store:          storename.Label(c.storeAndSettings()),
			Nodes:          c.Nodes,
			Survives:       c.survivesFailure(),
			Name:           storename.Label(c.Name()),
			Status:         c.status(),
			Headroom:       orZero(c.Headroom),
			MachineLimited: c.MachineLimited,
		})
	}
	return found
}

// Unsteady reports whether some run's warm-up ended before the store's performance had settled.
func (c *Candidate) Unsteady() bool {
	return slices.ContainsFunc(c.runs, func(r *targetRun) bool { return r.warmUpWarning().Code != "" })
}

func (r *targetRun) warmUpWarning() record.Warning {
	cold := r.warned(warning.ColdStore.Code)
	if cold.Code != "" {
		return cold
	}
	return r.warned(warning.WarmUpNotSteady.Code)
}

func orZero(value *float64) float64 { return *cmp.Or(value, new(0.0)) }

// Target returns the target of a measure in words, such as "p99 < 50 ms".
func (s *Sizing) Target(m CapacityMeasure) string {
	return describeTarget(s.targets[m.Name])
}

// WhoMeets returns the sentences on who meets the targets at the stated load.
func (s *Sizing) WhoMeets() []string { return s.targetStatuses().Sentences() }

// targetStatuses returns the status of each target for each candidate that has a result.
func (s *Sizing) targetStatuses() (found finding.Targets) {
	for _, m := range s.Measures {
		found.Names = append(found.Names, s.Target(m))
	}
	var runs []*Run
	for _, c := range s.Candidates {
		if c.Result == StepNotRun || len(s.Measures) == 0 {
			continue
		}
		_, settings, _ := strings.Cut(c.Setup, ", ")
		named := finding.Candidate{Store: c.Store, Settings: settings, Statuses: map[string]gate.Status{}}
		named.Size[finding.Nodes] = strconv.Itoa(c.Nodes)
		deciding := CapacityStep{Runs: slices.Concat(c.Stated().deciding(), c.Failover)}
		specific := slices.ContainsFunc(s.Measures, deciding.Misses)
		for _, m := range s.Measures {
			status := c.status()
			if c.Result == StepTooClose {
				status = gate.Inconclusive
			} else if specific && !deciding.Misses(m) {
				status = gate.TargetNotJudged // the misses decide
			}
			named.Statuses[s.Target(m)] = status
		}
		found.Candidates = append(found.Candidates, named)
		for _, r := range c.runs {
			runs = append(runs, r.Run)
		}
	}
	if len(runs) > 0 {
		noteSharedConditions(&found, runs)
	}
	return found
}

// describe sets the details and the conditions.
func (s *Sizing) describe() {
	var runs []*Run
	for _, c := range s.Candidates {
		s.Details = append(s.Details, c.details()...)
		for _, r := range c.runs {
			runs = append(runs, r.Run)
			for _, w := range r.omittedPhases() {
				s.noteOmitted(w)
			}
		}
	}
	if len(runs) > 0 {
		s.Guarantees, s.unlike = describeSizedGuarantees(runs)
		s.Conditions = []string{describeSizedLoad(runs, nil), s.Guarantees}
		s.briefLoad = describeSizedLoad(runs, defaultParams(s.definitions[runs[0].WorkloadSHA256]))
		s.Machines = summarizeRemote(runs)
		varying := slices.DeleteFunc(slices.Clone(latencyKeys), func(key string) bool { return !selection.Varies(runs, key) })
		s.Emulated = sharedEmulation(runs[0], varying)
	}
	if s.RaisedWrites+s.RaisedReads > 0 {
		s.Conditions = slices.Insert(s.Conditions, 0, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
	}
}

// ReservedMemory names the options that reserve the memory of candidates, such as "zookeeper.heap=512m",
// or returns "".
func (s *Sizing) ReservedMemory() string {
	var options []string
	for _, c := range s.Candidates {
		if c.Memory != nil && len(c.runs) > 0 && c.runs[0].ReservedMemory() != "" {
			options = append(options, c.Store+"."+c.runs[0].ReservedMemory())
		}
	}
	return joinOptions(options...)
}

// Observed returns a sentence on how long the stated load was measured, or "" if it was not.
func (s *Sizing) Observed() string {
	var lengths []time.Duration
	for _, c := range s.Candidates {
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
	if role := sizing.RoleOf(w.Phase); role.Failover {
		what = "The failover was"
	} else if !role.Added() {
		what = "Phase " + w.Phase + " was"
	}
	detail := fmt.Sprintf("%s omitted where %s.", what, w.Strings["reason"])
	if sizing.RoleOf(w.Phase).Silent && !slices.Contains(s.Details, detail) { // the crash was possible
		detail = fmt.Sprintf("The silent leader was omitted (%s).", w.Strings["reason"])
	}
	if !slices.Contains(s.Details, detail) {
		s.Details = append(s.Details, detail)
	}
}

// details returns what the table of candidates cannot show.
func (c *Candidate) details() (details []string) {
	add := func(detail string) { details = append(details, storename.Label(c.Name())+": "+detail+".") }
	stated := c.Stated()
	switch {
	case c.violated:
		add("it lost or contradicted an acknowledged operation")
	case stated.Result == StepPass && len(stated.Runs) == 1:
		add(finding.RestsOnOneRun)
	case slices.ContainsFunc(stated.deciding(), needsCause), slices.Contains(c.fatal, sizing.Stated):
		add(describeSizingStep(stated))
	}
	for _, step := range c.Steps {
		if step.Size != sizing.Stated && slices.Contains(c.fatal, step.Size) {
			add(describeSizingStep(step))
		}
	}
	for _, detail := range slices.Concat(c.hostDetails(), c.failoverDetails()) {
		add(detail)
	}
	if len(c.unusable) > 0 && !c.violated {
		first := slices.Min(slices.Collect(maps.Keys(c.unusable)))
		add(format.Count(len(c.unusable), "run") + " gave no result (" + c.unusable[first] + ")")
	}
	for _, doubt := range c.outageDoubts() {
		add(doubt)
	}
	for _, r := range c.runs {
		if w := r.warmUpWarning(); w.Code != "" && stated.Result != StepPass {
			add(w.Message)
			break
		}
	}
	return details
}

// needsCause reports whether a run did not pass for a reason that neither its values nor the sentences
// on the test bed give.
func needsCause(r CapacityRun) bool {
	return r.Result != StepPass && !r.sharedCores && !r.tooFar() && (len(r.Missed) == 0 || len(r.Values) == 0)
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

// defaultParams returns the defaults of a workload's parameters, or nil if they are unknown.
func defaultParams(d *workload.Definition) map[string]string {
	if d == nil {
		return nil
	}
	_, params, err := d.Bind(nil)
	if err != nil {
		return nil
	}
	return params
}

// methodParams are the parameters that say how a load is measured, rather than what it is.
var methodParams = []string{"warmup", "duration", "max-threads", target.LimitParam, target.NoOutageParam}

// describeSizedLoad states the workload, and the conditions that all runs share. It omits the
// parameters that have the given defaults.
func describeSizedLoad(runs []*Run, defaults map[string]string) string {
	first := runs[0]
	var params []string
	for _, name := range slices.Sorted(maps.Keys(first.Params)) {
		if !sizing.IsParam(name) && !slices.Contains(methodParams, name) && first.Params[name] != defaults[name] {
			params = append(params, name+"="+first.Params[name])
		}
	}
	parts := []string{"Workload " + first.Workload}
	if len(params) > 0 {
		parts[0] += " (" + strings.Join(params, ", ") + ")"
	}
	for _, d := range dimension.All {
		value := d.Of(first.Setup)
		differs := slices.ContainsFunc(runs, func(r *Run) bool { return d.Of(r.Setup) != value })
		switch {
		case differs || value == d.Default:
		case d == dimension.NodeHosts && first.bed != nil: // see Sizing.Machines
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
func describeSizedGuarantees(runs []*Run) (sentence string, unlike bool) {
	declared := func(r *Run) DeclaredSetup { return DeclaredSetup{Setup: *r.Setup, Guarantees: *r.Guarantees} }
	compared := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return r.promise == "" })
	if len(compared) == 0 {
		compared = runs
	}
	var first conditions
	first.add(compared[0])
	reason := ""
	for _, r := range compared {
		var own conditions
		own.add(r)
		if r.Store != compared[0].Store || r.promise != compared[0].promise {
			reason = cmp.Or(reason, incomparable(first.differ(own)))
		}
	}
	if reason != "" {
		return "This is not like for like, because of " + reason + ": " + strings.Join(guarantees(compared), "; ") + ".", true
	}
	return finding.StateGuarantees([]string{cmp.Or(compared[0].promise, declared(compared[0]).conditions().promises[0])}), false
}
