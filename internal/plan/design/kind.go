package design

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
