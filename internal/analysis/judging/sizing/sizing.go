package sizing

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Sizing is the result of a sizing experiment: which candidates meet the targets at the stated load,
// up to which multiple of it, and how long their failovers take.
type Sizing struct {
	Workload string  // name@version
	Writes   float64 // of the stated load
	Reads    float64
	// RaisedWrites and RaisedReads are the rates that were measured instead, if the stated ones yield too
	// few samples. Otherwise both are 0.
	RaisedWrites float64
	RaisedReads  float64
	// Pooled means that the runs of a step are judged together. Otherwise each must meet the targets.
	Pooled bool
	// FailureRepeats is how often a pooled experiment measures each failure of a leader; 0 means once.
	FailureRepeats int
	// MinRuns is the number of runs that measure the stated load of a pooled experiment; 0 means two.
	MinRuns int
	// Recommendation is set once the experiment has ended.
	Recommendation string

	Details []string // what qualifies the results of single candidates
	// Conditions says what the results depend on, such as the read mode and emulated hardware.
	Conditions []string
	// Guarantees is the one of Conditions that says whether the candidates are like for like.
	Guarantees string
	// Machines describes the hosts of the nodes and of the load. It is empty for a local experiment.
	Machines string
	// Command repeats the experiment on remote hosts, if this machine was the limit or the load was
	// too far away. Its words in capitals are placeholders.
	Command string
	// LongerCommand repeats the experiment with longer steps. It is empty if none is known.
	LongerCommand string

	// Question is equal for sizings that share their rows: see [question.Of].
	Question string
	// Experiments is set by [Combine].
	Experiments []int64

	Measures   []CapacityMeasure // one for each target
	Candidates []*Candidate

	targets     map[string]target.Target // by the name of the measure
	briefLoad   string
	unlikeIn    string                          // what keeps the candidates from being like for like, such as "guarantees"
	definitions map[string]*workload.Definition // by hash
	Violated    int                             // the runs of any candidate that failed verification
}

// Candidate is one store and setup of a sizing experiment.
type Candidate struct {
	Store string
	Setup string // such as "3 nodes"
	Nodes int
	// Result covers the stated load, and the failover if a target applies to it.
	Result StepResult
	// Headroom is the largest multiple of the load that passed, or nil.
	Headroom *float64
	// MissedAt is the next multiple after Headroom, if the store is known to miss a target there.
	MissedAt *float64
	// MachineLimited means that the test bed's cores kept that next multiple from being judged.
	MachineLimited bool
	// Observed is the time for which all runs together measured the stated load.
	Observed time.Duration

	Steps   []CapacityStep // in ascending order; their sizes are multiples of the load
	Outages []targetcheck.Outage
	// Failover holds the runs in which a target applied to the failover, or which failed in it.
	Failover []CapacityRun

	// Survives is the number of nodes that may fail, according to the store's declared guarantees.
	// Nodes on one remote host fail together, so for them it is the number of hosts.
	Survives *int
	// Cores and Memory are the highest usage of all nodes together in any run at the stated load.
	Cores  *float64
	Memory *float64
	// NodeCores and NodeMemory are the highest usage of a single node in any run at the stated load.
	NodeCores  *float64
	NodeMemory *float64

	Names     storename.Names // of the stores of all candidates
	Settings  string          // the Setup without its size
	Positions []int           // of its runs in the plan
	Adapters  []string        // that the plan adds to its failovers

	// Unlike means that the candidate is not like for like with the largest group of the others.
	Unlike bool

	// [Combine] sets these. The version is empty unless the store has several.
	Experiment    int64
	Version       string
	results       []*Candidate
	longerCommand string // of its own experiment
	Failovers            // set by [verdict.OfSizing]

	Runs             []*targetcheck.CheckedRun
	pooled           map[float64][]pooledRun // by multiple; nil unless the experiment is pooled
	fatal            []float64               // the multiples at which a run failed or lost a node
	failoverFatal    bool
	noFailover       bool                        // its store does not fail over by itself
	targetedFailures []targetcheck.LeaderFailure // those to which a target applies
	judgedFailures   []targetcheck.LeaderFailure // one for each run in Failover
	failureRepeats   int
	minRuns          int
	Violated         bool
	Unusable         map[int]string // by position, why a failed run says nothing about the store
}

// Name identifies the store and its setup.
func (c *Candidate) Name() string { return c.Store + " (" + c.Setup + ")" }

// StoreLabel names the store for a reader.
func (c *Candidate) StoreLabel() string { return c.Names.Side(c.Store, c.Version) }

// Label is the Name for a reader.
func (c *Candidate) Label() string { return c.StoreLabel() + " (" + c.Setup + ")" }

// Stated returns the step at the stated load.
func (c *Candidate) Stated() CapacityStep { return *c.step(ramp.Stated) }

func (c *Candidate) step(multiple float64) *CapacityStep {
	return &c.Steps[slices.IndexFunc(c.Steps, func(s CapacityStep) bool { return s.Size == multiple })]
}

// Judge judges the candidates of one experiment, whose runs the comparison holds. Each
// candidate must have its names, its positions and its planned steps.
func Judge(ctx context.Context, c *comparison.Comparison, from targetcheck.Source, s *Sizing, require []string) error {
	given, err := difference.ParseTargets(require)
	if err != nil {
		return err
	}
	var runs []*targetcheck.CheckedRun
	if len(c.SelectedRuns) > 0 {
		runs, err = targetcheck.ReadRuns(ctx, from, c.SelectedRuns, c.Definitions[c.SelectedRuns[0].WorkloadSHA256])
	}
	if err == nil {
		err = targetcheck.ReadServers(ctx, from, runs, given)
	}
	if err != nil {
		return err
	}
	j := sizingJudge{Sizing: s, from: from, given: given, measures: &Capacity{}}
	s.targets = map[string]target.Target{}
	names := storename.Of(c.SelectedRuns)
	for _, candidate := range s.Candidates {
		candidate.Names = names
		owns := func(r *comparison.ComparedRun) bool { return slices.Contains(candidate.Positions, r.Position) }
		candidate.Violated = slices.ContainsFunc(c.SelectedRuns, func(r *comparison.ComparedRun) bool { return owns(r) && r.Verified == record.Violated })
		own := moreslices.Filter(runs, func(r *targetcheck.CheckedRun) bool {
			return owns(r.ComparedRun) && (r.State == record.Complete || r.State == record.Failed)
		})
		err = j.judgeCandidate(ctx, candidate, own)
		if err != nil {
			return err
		}
	}
	s.Measures = slices.DeleteFunc(j.measures.Measures, func(m CapacityMeasure) bool { return m.Limit == nil })
	for _, candidate := range s.Candidates {
		candidate.conclude(s.Measures)
	}
	s.definitions = c.Definitions
	s.Question = question.Of(c.SelectedRuns, comparison.TargetTexts(given))
	s.Describe()
	return nil
}

// conclude sets the result and the headroom from the judged steps.
func (c *Candidate) conclude(measures []CapacityMeasure) {
	for i := range c.Steps {
		step := &c.Steps[i]
		if runs := c.pooled[step.Size]; len(runs) > 0 {
			step.pooled = new(poolStep(runs))
			step.Cause = step.pooled.Cause
			step.Slow = step.pooled.slow
		}
		step.Result = step.result()
	}
	c.Result = c.Stated().Result
	failover := c.failoverResult()
	switch {
	case c.Violated:
		c.Result = StepFail
		return
	case c.ChangedHosts():
		c.Result = StepNotJudged
		return
	case len(c.targetedFailures) == 0 || failover == StepPass || c.Result == StepFail || c.Result == StepNotRun: // the failover changes nothing
	case failover == StepFail || failover == StepMixed:
		c.Result = StepFail
	case c.Result == StepPass:
		c.Result = StepNotJudged
	}
	if c.Result == StepPass && len(c.Unusable) > 0 { // every run must meet the targets
		c.Result = StepNotJudged
		return
	}
	best := c.search(measures, nil).Best()
	if best >= 0 {
		c.Headroom = &c.Steps[best].Size
	}
	for _, next := range c.Steps[best+1:] {
		if len(next.Runs) == 0 && next.Size < ramp.Stated {
			continue
		}
		if next.Result == StepFail || next.Result == StepMixed {
			c.MissedAt = &next.Size
		} else {
			c.MachineLimited = next.MachineLimited()
		}
		break
	}
}

// MachineLimited reports whether the test bed's cores kept a step of a sizing experiment from being judged.
func (s CapacityStep) MachineLimited() bool {
	return slices.ContainsFunc(s.Deciding(), func(r CapacityRun) bool { return r.SharedCores })
}

func (c *Candidate) status() judge.Status {
	if c.Result == StepMixed {
		return judge.TargetMissed
	}
	return targetcheck.StatusOf(string(c.Result))
}

// search returns the candidate's state, in which the given positions can still be executed.
func (c *Candidate) search(measures []CapacityMeasure, pending []int) search.Headroom {
	searched := search.Headroom{RunsLeft: len(pending), Pooled: c.pooled != nil, MinRuns: c.minRuns}
	if c.Nodes > 1 && !c.failoverFatal {
		searched.FailoversLeft = search.FailoversLeft(len(c.Outages))
	}
	for _, s := range c.Steps {
		step := search.HeadroomStep{
			Multiple:   s.Size,
			Runs:       s.inSearch().Runs,
			Close:      slices.ContainsFunc(measures, s.isClose),
			Overloaded: slices.ContainsFunc(s.Deciding(), func(r CapacityRun) bool { return r.Result == StepFail || r.remedy != "" }),
			Fatal:      slices.Contains(c.fatal, s.Size),
		}
		if s.pooled != nil {
			step.Runs = slices.Repeat([]judge.Status{targetcheck.StatusOf(string(s.Result))}, len(s.Runs))
			step.Undecided = s.pooled.undecided
			step.Overloaded = step.Overloaded && !step.Undecided
		}
		searched.Steps = append(searched.Steps, step)
	}
	return searched
}

func (s CapacityStep) isClose(m CapacityMeasure) bool {
	worst, known := s.Worst(m)
	return known && m.Limit != nil && search.IsClose(worst, *m.Limit)
}

// NeededRun is a run that a sizing experiment needs.
type NeededRun struct {
	Position  int
	Multiples []float64 // in addition to the stated load
	Failover  bool      // the leader crashes
	Silence   bool      // the leader goes silent
}

// Needed returns those of the pending runs that can still change the answer. Those of the smallest clusters
// come first, so that their verdict is known early, and otherwise they have the plan's order.
func (s *Sizing) Needed(isPending func(position int) bool) (needed []NeededRun) {
	nodes := map[int]int{} // by position
	for _, c := range s.Candidates {
		for _, run := range c.Needed(s.Measures, isPending) {
			nodes[run.Position] = c.Nodes
			needed = append(needed, run)
		}
	}
	slices.SortFunc(needed, func(a, b NeededRun) int {
		return cmp.Or(cmp.Compare(nodes[a.Position], nodes[b.Position]), cmp.Compare(a.Position, b.Position))
	})
	return needed
}

// Needed returns the pending runs that the candidate still needs.
func (c *Candidate) Needed(measures []CapacityMeasure, isPending func(position int) bool) (needed []NeededRun) {
	if c.Violated || c.ChangedHosts() {
		return nil
	}
	// A run without a result keeps the candidate from passing, so a resume always repeats it.
	pending := moreslices.Filter(c.Positions, func(position int) bool {
		return isPending(position) && !slices.ContainsFunc(c.Runs, func(r *targetcheck.CheckedRun) bool { return r.Position == position })
	})
	search := c.search(measures, pending)
	choices := search.Expected()
	if len(choices) == 0 && c.awaitsFailover() {
		choices = []ramp.Choice{{}}
	}
	failures := c.failuresLeft()
	for i, position := range pending {
		choice, _ := search.Next()
		if i < len(choices) {
			choice = choices[i]
		} else if c.Unattempted(position) {
			continue
		}
		if search.Pooled {
			choice.Failover, choice.Silence = failures.Take(i+1 < len(choices))
		}
		needed = append(needed, NeededRun{Position: position, Multiples: choice.Multiples, Failover: choice.Failover, Silence: choice.Silence})
	}
	return needed
}

// Unattempted reports whether no run has failed without a result at a position of the plan.
func (c *Candidate) Unattempted(position int) bool { return c.Unusable[position] == "" }
