package experimentplan

import "github.com/benchctl/benchctl/internal/execution/kind"

// Fields returns the settings that decide the kind of the experiment.
func (t Terms) Fields() kind.Fields {
	return kind.HasRaise.If(t.Capacity != nil) |
		kind.HasSizing.If(t.Sizing != nil) |
		kind.HasFailOn.If(t.Gate != nil) |
		kind.HasGateBudget.If(t.Gate != nil && t.Gate.Budget > 0) |
		kind.HasBudget.If(t.Budget > 0) |
		kind.HasScorecard.If(t.Scorecard) |
		kind.HasUntilDecided.If(t.UntilDecided > 0)
}

// Kind returns the kind of the experiment.
func (t Terms) Kind() *kind.Kind { return t.Fields().Kind() }

// Adaptive reports whether the experiment is a gate with a time budget.
func (t Terms) Adaptive() bool { return t.Kind() == kind.AdaptiveGate }

// StopsEarly reports whether the results decide how many of the planned runs are executed.
func (t Terms) StopsEarly() bool { return t.Kind().StopsEarly }
