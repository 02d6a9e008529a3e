package design

// This file is the table of the kinds of experiment. Code that depends on the kind asks this table,
// and does not inspect the plan. Package results gives each kind its conclusion and its remaining runs.

// Kind describes one kind of experiment.
type Kind struct {
	Noun   string     // for messages
	Listed string     // its name in a list of experiments; empty for a benchmark or a suite
	Fields KindFields // the settings that make an experiment this kind

	// StopsEarly means that the results decide how many of the planned runs are executed. Such an
	// experiment cannot be extended.
	StopsEarly bool
	// Sequential means that a sequential test of each pair stops the experiment.
	Sequential bool
	// Grows means that more runs may turn out to be needed than are expected at the start.
	Grows bool
	// Rule is the stopping rule in words. BUDGET, GOAL and REPEATS stand for the plan's values.
	Rule string
	// Spared says why planned runs were omitted, if that is worth saying.
	Spared string

	// Judged means that the experiment has a verdict even without targets.
	Judged bool
	// Search means that the experiment overloads a store on purpose. A failed step is then a result,
	// and the verdict is the only conclusion, even before the search has ended.
	Search bool

	// ScrapesBetweenPhases means that server metrics are not read under load, unless the user asks for it.
	ScrapesBetweenPhases bool

	// OnePager means that the experiment ends with a one-page report.
	OnePager bool
	// Slides means that the experiment writes a directory with an HTML report and slides.
	Slides bool
}

const sparedByDecision = "not needed: their comparisons are already decided"

// The kinds of experiment.
var (
	CapacityKind = &Kind{
		Noun:       "a capacity search",
		Listed:     "capacity search",
		Fields:     HasRaise,
		StopsEarly: true,
		Rule:       "the steps run in ascending order until one misses a target, and only the deciding steps are repeated",
		Judged:     true,
		Search:     true,
		OnePager:   true,
	}
	SizingKind = &Kind{
		Noun:       "a sizing experiment",
		Listed:     "sizing",
		Fields:     HasSizing,
		StopsEarly: true,
		Grows:      true,
		Rule:       "each run measures this load, then multiples of it, then a failover; further runs follow only where they can change the answer",
		Judged:     true,
		Search:     true,
		OnePager:   true,
		Slides:     true,

		ScrapesBetweenPhases: true,
	}
	AdaptiveGateKind = &Kind{
		Noun:       "a gate with a budget",
		Listed:     "gate",
		Fields:     HasFailOn | HasGateBudget,
		StopsEarly: true,
		Rule:       "each workload is repeated until its results are decided, within a budget of BUDGET in total",
		Spared:     "not executed: their workloads were decided, or the budget had ended",
		Judged:     true,
		OnePager:   true,
	}
	GateKind = &Kind{
		Noun:     "a gate",
		Listed:   "gate",
		Fields:   HasFailOn,
		Judged:   true,
		OnePager: true,
	}
	HeadlineKind = &Kind{
		Noun:       "an experiment that runs until its headline is decided",
		Fields:     HasBudget,
		StopsEarly: true,
		Grows:      true,
		Rule:       "it repeats until the headline is GOAL, REPEATS times, within a budget of BUDGET",
		Slides:     true,

		ScrapesBetweenPhases: true,
	}
	DecidedScorecardKind = &Kind{
		Noun:       "a scorecard that runs until it is decided",
		Fields:     HasScorecard | HasUntilDecided,
		StopsEarly: true,
		Sequential: true,
		Spared:     sparedByDecision,
		OnePager:   true,
	}
	UntilDecidedKind = &Kind{
		Noun:       "an experiment that runs until it is decided",
		Fields:     HasUntilDecided,
		StopsEarly: true,
		Sequential: true,
		Spared:     sparedByDecision,
	}
	ScorecardKind = &Kind{Noun: "a scorecard", Fields: HasScorecard, OnePager: true}
	PlainKind     = &Kind{Noun: "a benchmark"}
)

// Kinds lists the kinds. Each precedes those that have only some of its fields.
var Kinds = []*Kind{CapacityKind, SizingKind, AdaptiveGateKind, GateKind, HeadlineKind, DecidedScorecardKind, UntilDecidedKind, ScorecardKind, PlainKind}

// Fields returns the settings that decide the kind of the experiment.
func (t Terms) Fields() KindFields {
	return HasRaise.If(t.Capacity != nil) |
		HasSizing.If(t.Sizing != nil) |
		HasFailOn.If(t.Gate != nil) |
		HasGateBudget.If(t.Gate != nil && t.Gate.Budget > 0) |
		HasBudget.If(t.Budget > 0) |
		HasScorecard.If(t.Scorecard) |
		HasUntilDecided.If(t.UntilDecided > 0)
}

// Kind returns the kind of the experiment.
func (t Terms) Kind() *Kind { return t.Fields().Kind() }

// Adaptive reports whether the experiment is a gate with a time budget.
func (t Terms) Adaptive() bool { return t.Kind() == AdaptiveGateKind }

// StopsEarly reports whether the results decide how many of the planned runs are executed.
func (t Terms) StopsEarly() bool { return t.Kind().StopsEarly }
