package sizing

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file joins the candidates of sizings that ask the same question. It judges no run again, and pools none.

// Combine returns one sizing with the candidates of several, which are given by experiment. A setup that was measured
// again is one candidate with the worst of its valid results, and [Candidate.Results] has them all.
func Combine(sizings map[int64]*Sizing) *Sizing {
	experiments := slices.Sorted(maps.Keys(sizings))
	s := *sizings[slices.Max(experiments)]
	s.Experiments = experiments
	s.LongerCommand = ""
	s.Details = nil
	s.Measures = nil
	s.targets = maps.Clone(s.targets)
	var setups [][]*Candidate
	for _, id := range experiments {
		own := sizings[id]
		maps.Copy(s.targets, own.targets)
		if slices.ContainsFunc(own.Candidates, func(c *Candidate) bool { return !c.Valid() }) {
			s.Command = own.Command // other hosts would help that experiment most
		}
		s.RaisedWrites = max(s.RaisedWrites, own.RaisedWrites)
		s.RaisedReads = max(s.RaisedReads, own.RaisedReads)
		for _, m := range own.Measures {
			if !slices.ContainsFunc(s.Measures, func(other CapacityMeasure) bool { return other.Name == m.Name }) {
				s.Measures = append(s.Measures, m)
			}
		}
		for _, c := range own.Candidates {
			result := *c
			result.Experiment = id
			result.longerCommand = own.LongerCommand
			i := slices.IndexFunc(setups, result.repeats)
			if i < 0 {
				i = len(setups)
				setups = append(setups, nil)
			}
			setups[i] = append(setups[i], &result)
		}
	}
	s.Candidates = nil
	for _, results := range setups {
		s.Candidates = append(s.Candidates, s.worstOf(results))
	}
	s.nameCandidates()
	s.sortCandidates()
	s.Describe()
	return &s
}

// run returns a run that has the candidate's setup, or nil. A run that failed may lack the store's version.
func (c *Candidate) run() *comparison.ComparedRun {
	i := slices.IndexFunc(c.Runs, func(r *targetcheck.CheckedRun) bool { return r.State == record.Complete })
	if i < 0 {
		i = slices.IndexFunc(c.Runs, func(r *targetcheck.CheckedRun) bool { return r.StoreVersion != "" })
	}
	if i < 0 {
		return nil
	}
	return c.Runs[i].ComparedRun
}

// repeats reports whether the candidate has the setup of some results of other experiments.
func (c *Candidate) repeats(results []*Candidate) bool {
	return !slices.ContainsFunc(results, func(other *Candidate) bool {
		if c.run() == nil || other.run() == nil {
			return other.Experiment == c.Experiment || other.Name() != c.Name()
		}
		return other.Experiment == c.Experiment || len(question.Differences(c.run(), other.run())) > 0
	})
}

// Valid reports whether the candidate's result at the stated load says something about its store.
func (c *Candidate) Valid() bool {
	stated := c.Stated().Result
	return c.Violated || stated != StepNotJudged && stated != StepNotRun
}

// resultOrder lists the results of a candidate, the worst first.
var resultOrder = []StepResult{StepFail, StepMixed, StepNotJudged, StepTooClose, StepPass, StepNotRun}

// worstOf returns the candidate that stands for the results of one setup.
func (s *Sizing) worstOf(results []*Candidate) *Candidate {
	if len(results) == 1 {
		return results[0]
	}
	valid := validResults(results)
	worst := *slices.MinFunc(valid, func(a, b *Candidate) int {
		latency, _ := a.Stated().Worst(s.Latency())
		other, _ := b.Stated().Worst(s.Latency())
		return cmp.Or(slices.Index(resultOrder, a.Result)-slices.Index(resultOrder, b.Result), cmp.Compare(other, latency))
	})
	worst.results = results
	worst.Outages = nil
	for _, c := range valid {
		worst.Outages = append(worst.Outages, c.Outages...)
		worst.Violated = worst.Violated || c.Violated
		worst.failoverFatal = worst.failoverFatal || c.failoverFatal
		if orZero(c.Headroom) < orZero(worst.Headroom) {
			worst.Headroom = c.Headroom
			worst.MissedAt = c.MissedAt
			worst.MachineLimited = c.MachineLimited
		}
	}
	return &worst
}

// validResults omits the invalid results, unless all are invalid.
func validResults(results []*Candidate) []*Candidate {
	valid := moreslices.Filter(results, (*Candidate).Valid)
	if len(valid) == 0 {
		return results
	}
	return valid
}

// Results returns the candidate of each experiment that measured this setup, the oldest first.
func (c *Candidate) Results() []*Candidate {
	if c.results == nil {
		return []*Candidate{c}
	}
	return c.results
}

// Results returns the [Candidate.Results] of all candidates.
func (s *Sizing) Results() (all []*Candidate) {
	for _, c := range s.Candidates {
		all = append(all, c.Results()...)
	}
	return all
}

// Owns reports whether a run of the sizing belongs to the candidate.
func (c *Candidate) Owns(r *record.Run) bool {
	return slices.ContainsFunc(c.Results(), func(own *Candidate) bool {
		return (own.Experiment == 0 || own.Experiment == r.Experiment) && slices.Contains(own.Positions, r.Position)
	})
}

// Figure returns a text of one result, or "" if it is unknown. The value orders such texts, and may be nil.
type Figure func(*Candidate) (text string, value *float64)

// Each returns a figure of each of the candidate's [Candidate.Results].
func (c *Candidate) Each(of Figure) (each []question.Result) {
	for _, own := range c.Results() {
		text, value := of(own)
		each = append(each, question.Result{Experiment: own.Experiment, Text: text, Value: value, Invalid: !own.Valid()})
	}
	return each
}

// Range returns the [question.Range] of a figure.
func (c *Candidate) Range(of Figure) string { return question.Range(c.Each(of)) }

// AtStatedLoad is the measure's [Figure].
func (m CapacityMeasure) AtStatedLoad(c *Candidate) (text string, value *float64) {
	worst, known := c.Stated().Worst(m)
	if !known {
		return "", nil
	}
	return m.Format(worst), &worst
}

// Usage is the resource's [Figure].
func (n NodeResource) Usage(c *Candidate) (text string, value *float64) {
	return n.Format(c), n.Peak(c)
}

// HeadroomBounds is the [Figure] of the headroom.
func HeadroomBounds(c *Candidate) (text string, value *float64) {
	if c.Headroom == nil && c.MissedAt == nil {
		return "", nil
	}
	return c.FormatHeadroom(), nil
}

// nameCandidates gives each candidate the version and the settings that tell it from the others. Its own
// experiment has only named what varied within that.
func (s *Sizing) nameCandidates() {
	runs := s.setups()
	names := storename.Of(runs)
	for _, c := range s.Candidates {
		c.Names = names
		if c.run() == nil {
			continue
		}
		if len(names.Versions(c.Store)) > 1 {
			c.Version = c.run().StoreVersion
		}
		settings := question.NameSetup(c.run(), runs)
		if settings != c.Settings {
			c.rename(settings)
		}
	}
	for _, alike := range selection.Partition(s.Candidates, (*Candidate).Label) {
		for _, c := range alike[1:] {
			c.rename(format.JoinNames(c.Settings, fmt.Sprintf("experiment %d", c.Experiment)))
		}
	}
	for _, c := range s.Candidates {
		for _, own := range c.results {
			own.Names = names
			own.Version = c.Version
			own.rename(format.JoinNames(c.Settings, fmt.Sprintf("experiment %d", own.Experiment)))
		}
	}
}

func (c *Candidate) rename(settings string) {
	c.Settings = settings
	c.Setup = format.JoinNames(format.Count(c.Nodes, "node"), settings)
}

// setups returns a run of each candidate that has one.
func (s *Sizing) setups() (runs []*comparison.ComparedRun) {
	for _, c := range s.Candidates {
		if c.run() != nil {
			runs = append(runs, c.run())
		}
	}
	return runs
}

// SharesMachine reports whether two sizings have measured some candidates on the same machine.
func (s *Sizing) SharesMachine(other *Sizing) bool {
	return slices.ContainsFunc(s.setups(), func(r *comparison.ComparedRun) bool {
		return slices.ContainsFunc(other.setups(), func(theirs *comparison.ComparedRun) bool { return r.Machine == theirs.Machine })
	})
}

// sortCandidates keeps the sizes of a store together. The stores have the typed order, or else that of their first results.
func (s *Sizing) sortCandidates() {
	var sorted []*Candidate
	for _, store := range selection.Partition(s.Candidates, func(c *Candidate) string { return c.Store }) {
		slices.SortStableFunc(store, func(a, b *Candidate) int { return cmp.Compare(a.Nodes, b.Nodes) })
		sorted = append(sorted, store...)
	}
	s.Candidates = storename.ByStore(storename.SidesOf(s.setups()), sorted, func(c *Candidate) string { return c.Store })
}

// describeVerdicts names each experiment's verdict if they differ, or returns "".
func (c *Candidate) describeVerdicts() string {
	groups := selection.Partition(validResults(c.Results()), func(own *Candidate) StepResult { return own.Result })
	if len(groups) == 1 {
		return ""
	}
	var clauses []string
	for _, alike := range groups {
		var experiments []int64
		for _, own := range alike {
			experiments = append(experiments, own.Experiment)
		}
		clauses = append(clauses, fmt.Sprintf("%q in %s", alike[0].Meets(), finding.NameExperiments(experiments)))
	}
	return c.Label() + ": the verdict is the worst of " + finding.List(clauses) + "."
}

// Meets says in a word whether the candidate meets the targets.
func (c *Candidate) Meets() string {
	return finding.Meets(string(c.Result), c.Stated().count(StepPass), len(c.Stated().Runs))
}

// spanRecoveries extends the times of the worst recovery to the range of the experiments' own.
func (c *Candidate) spanRecoveries(worst *finding.Recovery, failure targetcheck.LeaderFailure) {
	spanLibrary := func(l, own *finding.Library) {
		if l != nil && own != nil {
			l.Back = l.Back.Spanning(own.Back)
		}
	}
	for _, result := range validResults(c.results) {
		own := result.recovery(failure)
		if own == nil {
			continue
		}
		worst.Store = worst.Store.Spanning(own.Store)
		worst.Clients = worst.Clients.Spanning(own.Clients)
		spanLibrary(worst.Library, own.Library)
		spanLibrary(worst.Remedied, own.Remedied)
		for n, name := range result.adapters() {
			i := slices.Index(c.adapters(), name)
			if i >= 0 {
				spanLibrary(worst.Adapters[i], own.Adapters[n])
			}
		}
	}
}

// DescribeCombined explains the ranges and the marks in a table of the candidates. Each sentence follows a space.
func (s *Sizing) DescribeCombined() string {
	ranges := " A range covers " + finding.NameExperiments(s.Experiments) + ", and has their worst valid verdict."
	marks := " " + comparison.Unlike.Symbol() + " is " + comparison.Unlike.String() + " with the others."
	return format.If(len(s.Results()) > len(s.Candidates), ranges) + format.If(slices.ContainsFunc(s.Candidates, s.SetsApart), marks)
}
