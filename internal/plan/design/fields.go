package design

import (
	"fmt"
	"math/bits"
	"slices"
)

// KindFields is a set of the settings that decide the kind of an experiment.
type KindFields uint

// The settings, in the order of fieldNames.
const (
	HasRaise KindFields = 1 << iota
	HasSizing
	HasFailOn
	HasGateBudget
	HasBudget
	HasScorecard
	HasUntilDecided
)

// fieldNames holds the name of each setting in an experiment file.
var fieldNames = []string{"raise", "sizing", "fail_on", "budget", "budget", "scorecard", "until_decided"}

// If returns the fields if a condition holds, and otherwise none.
func (f KindFields) If(condition bool) KindFields {
	if condition {
		return f
	}
	return 0
}

// Kind returns the first kind whose fields are all in the set.
func (f KindFields) Kind() *Kind {
	return Kinds[slices.IndexFunc(Kinds, func(k *Kind) bool { return k.Fields&^f == 0 })]
}

// Check rejects settings that belong to different kinds.
func (f KindFields) Check() error {
	own := f.Kind().Fields
	if f == own {
		return nil
	}
	err := fmt.Errorf("`%s` cannot be combined with `%s`", own.firstName(), (f &^ own).firstName())
	if f == HasFailOn|HasUntilDecided {
		return fmt.Errorf("%w: set `budget` to let a gate stop early", err)
	}
	return err
}

func (f KindFields) firstName() string { return fieldNames[bits.TrailingZeros(uint(f))] }
