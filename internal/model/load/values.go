package load

import (
	"cmp"
	"math"
)

// Values describes the values to write. Their size is fixed, uniform in a range, or drawn
// from a weighted histogram.
type Values struct {
	Size   int         `json:"size"`              // bytes
	SizeTo int         `json:"size_to,omitempty"` // if set, sizes are uniform from Size to SizeTo inclusive
	Sizes  []SizeShare `json:"sizes,omitempty"`   // instead of Size, in ascending order
	// Compressible is the percentage of a value's bytes that are zeros. The rest are
	// random.
	Compressible float64 `json:"compressible,omitempty"`
}

// SizeShare is one bucket of a size histogram.
type SizeShare struct {
	Size   int     `json:"size"`   // bytes
	Weight float64 `json:"weight"` // fraction of the values; the weights sum to 1
}

// Largest returns the maximum value size in bytes.
func (v Values) Largest() int {
	if n := len(v.Sizes); n > 0 {
		return v.Sizes[n-1].Size
	}
	return max(v.Size, v.SizeTo)
}

// Stamped reports whether every value is long enough to identify its write: see ReadStamp.
func (v Values) Stamped() bool {
	if len(v.Sizes) > 0 {
		return v.Sizes[0].Size >= stampBytes
	}
	return v.Size >= stampBytes
}

// Breach validates the value settings and returns the first error, or nil.
func (v Values) Breach() *Breach {
	broken := cmp.Or(
		within("size", v.Size, Limits.Size),
		within("size-to", v.SizeTo, Limits.Size),
		within("compressible", v.Compressible, Limits.Compressible),
		rule(v.SizeTo == 0 || v.SizeTo >= v.Size, "size-to", "size-to: %d is less than size, which is %d", v.SizeTo, v.Size),
		rule(v.Sizes == nil || v.Size == 0 && v.SizeTo == 0, "sizes", "`size` and `sizes` cannot be combined: remove one"),
		rule(len(v.Sizes) <= MaxSizes, "sizes", "`sizes` has %d entries: want 1 to %d", len(v.Sizes), MaxSizes),
	)
	if broken != nil || v.Sizes == nil {
		return broken
	}
	sum, before := 0.0, -1
	for _, s := range v.Sizes {
		problem := Limits.Size.Refuse(int64(s.Size))
		if broken := cmp.Or(
			rule(problem == "", "sizes", "sizes: %s", problem),
			rule(s.Size > before, "sizes", "`sizes` must be in ascending order, but %d comes after %d", s.Size, before),
			rule(s.Weight > 0, "sizes", "`sizes`: size %d has the invalid fraction %v", s.Size, s.Weight),
		); broken != nil {
			return broken
		}
		before = s.Size
		sum += s.Weight
	}
	return rule(math.Abs(sum-1) <= 1e-6, "sizes", "the fractions of sizes sum to %v, not 1", sum)
}

// MeanSize returns the mean size of a value in bytes.
func (v Values) MeanSize() float64 {
	mean := float64(v.Size+max(v.Size, v.SizeTo)) / 2
	for _, s := range v.Sizes {
		mean += float64(s.Size) * s.Weight
	}
	return mean
}
