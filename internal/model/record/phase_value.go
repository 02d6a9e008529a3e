package record

// PhaseValue is a value that is measured once per phase, rather than computed from samples.
// A phase that has no PhaseValue of some name was not measured: the value is unknown, not zero.
type PhaseValue struct {
	RunID int64   `json:"-"`
	Phase string  `json:"phase"`
	Name  string  `json:"name"`  // the metric
	Value float64 `json:"value"` // in the metric's unit: bytes, nanoseconds, a count, or a fraction from 0 to 1
}
