package driver

import (
	"fmt"
	"slices"
)

// Features describes the store itself, whatever the setup. Reports print it and mark the operations that
// a driver builds, but it changes no verdict. Leave a field empty if the driver lacks the feature, or if you do not know.
type Features struct {
	EphemeralKeys  Support `json:"ephemeral_keys,omitempty"`
	SequentialKeys Support `json:"sequential_keys,omitempty"`
	Watches        Support `json:"watches,omitempty"`
	CompareAndSet  Support `json:"compare_and_set,omitempty"`
	Transactions   Support `json:"transactions,omitempty"`
	Locks          Support `json:"locks,omitempty"`
	// Sessions is BuiltIn if opening a session registers it with the cluster, and ByDriver if it only connects.
	Sessions Support `json:"sessions,omitempty"`

	// StrongestReads is the strongest read consistency of a cluster that can fail over.
	StrongestReads Consistency `json:"strongest_reads,omitempty"`
	// DefaultReads is what the store's own clients get from such a cluster unless they ask for more or less.
	DefaultReads Consistency `json:"default_reads,omitempty"`
}

// Support says whether a feature belongs to the store or to its driver.
type Support string

// The values of Support.
const (
	BuiltIn  Support = "built-in"  // the store's own API has the feature
	ByDriver Support = "by-driver" // clients build it from other requests, such as a counter and a retry loop
)

func (f Features) check() error {
	for _, s := range []Support{f.EphemeralKeys, f.SequentialKeys, f.Watches, f.CompareAndSet, f.Transactions, f.Locks, f.Sessions} {
		if s != "" && s != BuiltIn && s != ByDriver {
			return fmt.Errorf("invalid support %q in features: want %s or %s", s, BuiltIn, ByDriver)
		}
	}
	for _, c := range []Consistency{f.StrongestReads, f.DefaultReads} {
		if c != "" && !slices.Contains(ReadConsistencies, c) {
			return fmt.Errorf("invalid read consistency %q in features: want one of %v", c, ReadConsistencies)
		}
	}
	return nil
}
