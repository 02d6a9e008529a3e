package history

// IsControlled reports whether the test against controls found a shift, whether or not the search did too.
func (s *Shift) IsControlled() bool { return s.isControlled() }

func (s *Shift) LeftOthers() bool { return s.leftOthers() }
