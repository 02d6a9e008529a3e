package design

import (
	"slices"
	"testing"
)

func TestOnlyTheFieldsOfOneKindAreAccepted(t *testing.T) {
	for f := range KindFields(1 << len(fieldNames)) {
		if f&HasGateBudget != 0 && f&HasFailOn == 0 {
			continue // only a gate has that budget
		}
		i := slices.IndexFunc(Kinds, func(k *Kind) bool { return k.Fields == f })
		err := f.Check()
		if (err == nil) != (i >= 0) {
			t.Errorf("fields %b: %v", f, err)
		}
		if i >= 0 && f.Kind() != Kinds[i] {
			t.Errorf("%s is taken for %s", Kinds[i].Noun, f.Kind().Noun)
		}
	}
}
