package hardware

// clearRise is the gain in throughput between two thread counts that noise does not explain.
const clearRise = 1.25

// StillRises reports whether more threads promise more throughput, given the gain between the two highest
// thread counts, and the limit of each run with the highest. Only busy cores rule that out. A disk or a
// network makes operations wait, and more threads overlap those waits.
func StillRises(gain float64, limits []Limit) bool {
	saturated := 0
	for _, l := range limits {
		if l == CPU || l == Generator {
			saturated++
		}
	}
	return gain >= clearRise && 2*saturated < len(limits)
}
