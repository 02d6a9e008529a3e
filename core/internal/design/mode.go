package design

// Mode is the rule that decides which of the planned runs are executed.
type Mode int

// The modes. In all but Fixed, the planned runs are a maximum.
const (
	Fixed        Mode = iota // every run
	UntilDecided             // repeats until a sequential test has decided each pair
	Budget                   // a gate's repeats, until its results are decided or its time has ended
	Headline                 // repeats until the headline is decided or the time has ended
	Capacity                 // ascending steps, until one fails
	Sizing                   // repeats of each candidate, while they can change its result
)

// Mode returns the mode of the experiment.
func (t Terms) Mode() Mode {
	switch {
	case t.Capacity != nil:
		return Capacity
	case t.Sizing != nil:
		return Sizing
	case t.Gate != nil && t.Gate.Budget > 0:
		return Budget
	case t.Budget > 0:
		return Headline
	case t.UntilDecided > 0:
		return UntilDecided
	}
	return Fixed
}
