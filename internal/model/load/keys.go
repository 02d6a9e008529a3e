package load

import "cmp"

// Space specifies whether keys are per thread or shared.
type Space string

// The key spaces.
const (
	SpaceThread Space = "thread" // each thread works on keys of its own
	SpaceShared Space = "shared" // all threads work on the same Count keys
)

// Choice is the distribution with which operations pick existing keys.
type Choice string

// The key distributions.
const (
	ChooseSequential Choice = "sequential"
	ChooseUniform    Choice = "uniform"
	ChooseZipfian    Choice = "zipfian" // older keys are more popular
	ChooseLatest     Choice = "latest"  // newer keys are more popular
	ChooseHotspot    Choice = "hotspot" // some keys get most operations
	// ChooseScrambledZipfian is the distribution that YCSB calls zipfian.
	ChooseScrambledZipfian Choice = "scrambled-zipfian"
)

// The allowed values of Keys.Space and Keys.Choose.
var (
	Spaces  = Words[Space]{SpaceThread, SpaceShared}
	Choices = Words[Choice]{ChooseSequential, ChooseUniform, ChooseZipfian, ChooseLatest, ChooseHotspot, ChooseScrambledZipfian}
)

// Keys describes the keys of a load. Binding a definition fills in the defaults for the
// distribution and the key tree.
type Keys struct {
	Space   Space   `json:"space"`
	Choose  Choice  `json:"choose"`
	Count   int     `json:"count,omitempty"`    // number of keys in a shared space
	Skew    float64 `json:"skew,omitempty"`     // exponent of the Zipfian distributions
	HotKeys float64 `json:"hot_keys,omitempty"` // hotspot: percent of the keys that are hot
	HotOps  float64 `json:"hot_ops,omitempty"`  // hotspot: percent of the operations that use hot keys
	Depth   int     `json:"depth,omitempty"`    // levels of the key tree between the space's prefix and a key
	FanOut  int     `json:"fan_out,omitempty"`  // children of each inner node of the tree
	Length  int     `json:"length,omitempty"`   // shorter keys are padded to this many bytes, including the prefix
}

// Ranked reports whether keys are chosen by their rank, with a skew.
func (c Choice) Ranked() bool {
	return c == ChooseZipfian || c == ChooseScrambledZipfian || c == ChooseLatest
}

// Breach validates the key settings and returns the first error, or nil.
func (k Keys) Breach() *Breach {
	shared := k.Space == SpaceShared
	ranked := k.Choose.Ranked()
	hotspot := k.Choose == ChooseHotspot
	return cmp.Or(
		oneOf("space", k.Space, Spaces),
		oneOf("choose", k.Choose, Choices),
		within("count", k.Count, Limits.Count),
		within("length", k.Length, Span[int64]{1, MaxKeyLength}),
		within("skew", k.Skew, Limits.Skew),
		within("hot-keys", k.HotKeys, Limits.HotShare),
		within("hot-ops", k.HotOps, Limits.HotShare),
		within("depth", k.Depth, Limits.Depth),
		within("fan-out", k.FanOut, Limits.FanOut),
		rule(!shared || k.Count != 0, "space", "a shared key space needs `count`, the number of keys that all threads share"),
		rule(shared || k.Count == 0, "count", "`count` needs `space: shared`: otherwise each thread uses the keys that it creates"),
		rule(ranked || k.Skew == 0, "skew", "`skew` applies only to zipfian, scrambled-zipfian and latest, not to %s: remove it", k.Choose),
		rule(!ranked || k.Skew != 0, "choose", "%s needs a skew above 0", k.Choose),
		rule(hotspot || k.HotKeys == 0, "hot-keys", "`hot-keys` applies only to hotspot, not to %s: remove it", k.Choose),
		rule(hotspot || k.HotOps == 0, "hot-ops", "`hot-ops` applies only to hotspot, not to %s: remove it", k.Choose),
		rule(!hotspot || k.HotKeys != 0 && k.HotOps != 0, "choose", "hotspot needs hot-keys and hot-ops above 0"),
		rule(k.Depth != 0 || k.FanOut == 0, "fan-out", "`fan-out` needs `depth`, the number of directory levels in the key tree"),
		rule(k.Depth == 0 || k.FanOut != 0, "depth", "`depth` needs `fan-out`, the number of subdirectories per directory"),
	)
}
