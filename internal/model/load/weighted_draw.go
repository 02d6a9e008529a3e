package load

// lotRange is the exclusive upper bound of a random draw. It matches the 53-bit precision
// of a float64.
const lotRange = 1 << 53

// appendThreshold appends the upper threshold for a cumulative weight.
func appendThreshold(thresholds []uint64, sum float64) []uint64 {
	return append(thresholds, uint64(sum*lotRange))
}

// lot maps a random number to the index of a weighted choice. The last choice absorbs any
// rounding error.
func lot(thresholds []uint64, random uint64) int {
	drawn, last := random>>11, len(thresholds)-1
	for i, threshold := range thresholds[:last] {
		if drawn < threshold {
			return i
		}
	}
	return last
}
