package summary

// An experiment with a budget but without a gate repeats until its headline is decided. Package difference
// judges its ratios. A difference that is no ratio gets the sequential test of an adaptive gate.

// Undecided reports whether more repeats are needed to tell which side is best.
func (s *Summary) Undecided() bool { return s.Findings.Undecided() }

// Provisional returns the ratio behind the headline as measured so far, as a clause.
func (s *Summary) Provisional() string { return s.Findings.Provisional() }
