package kind

import (
	"fmt"
	"math/bits"
	"slices"
)

// Fields is a set of the settings that decide the kind of an experiment.
type Fields uint

// The settings, in the order of fieldNames.
const (
	HasRaise Fields = 1 << iota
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
func (f Fields) If(condition bool) Fields {
	if condition {
		return f
	}
	return 0
}

// Kind returns the first kind whose fields are all in the set.
func (f Fields) Kind() *Kind {
	return All[slices.IndexFunc(All, func(k *Kind) bool { return k.Fields&^f == 0 })]
}

// Check rejects settings that belong to different kinds.
func (f Fields) Check() error {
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

func (f Fields) firstName() string { return fieldNames[bits.TrailingZeros(uint(f))] }
