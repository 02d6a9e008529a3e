package experimentplan

import "github.com/benchctl/benchctl/internal/execution/experimentkind"

// Fields returns the settings that decide the kind of the experiment.
func (t Terms) Fields() experimentkind.Fields {
	return experimentkind.HasRaise.If(t.Capacity != nil) |
		experimentkind.HasSizing.If(t.Sizing != nil) |
		experimentkind.HasFailOn.If(t.Gate != nil) |
		experimentkind.HasGateBudget.If(t.Gate != nil && t.Gate.Budget > 0) |
		experimentkind.HasBudget.If(t.Budget > 0) |
		experimentkind.HasScorecard.If(t.Scorecard) |
		experimentkind.HasUntilDecided.If(t.UntilDecided > 0)
}

// Kind returns the kind of the experiment.
func (t Terms) Kind() *experimentkind.Kind { return t.Fields().Kind() }
