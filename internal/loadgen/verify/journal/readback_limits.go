package journal

// Limits bounds the total size of all journals of a run. The total must fit into one
// protocol message, because journals are sent between load generators.
type Limits struct {
	Outcomes int // bytes; about two for each change between success and failure
	Numbers  int // bytes; one or two for each sequential key
	Timings  int // pairs of a thread and a shared key that it has overwritten
	Page     int // keys whose state is derived at a time
}

// DefaultLimits are the limits of a run.
var DefaultLimits = Limits{Outcomes: 8 << 20, Numbers: 8 << 20, Timings: 1 << 20, Page: 1 << 19}
