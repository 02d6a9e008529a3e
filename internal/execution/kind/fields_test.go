package kind

import (
	"slices"
	"testing"
)

func TestOnlyTheFieldsOfOneKindAreAccepted(t *testing.T) {
	for f := range Fields(1 << len(fieldNames)) {
		if f&HasGateBudget != 0 && f&HasFailOn == 0 {
			continue // only a gate has that budget
		}
		i := slices.IndexFunc(All, func(k *Kind) bool { return k.Fields == f })
		err := f.Check()
		if (err == nil) != (i >= 0) {
			t.Errorf("fields %b: %v", f, err)
		}
		if i >= 0 && f.Kind() != All[i] {
			t.Errorf("%s is taken for %s", All[i].Noun, f.Kind().Noun)
		}
	}
}
