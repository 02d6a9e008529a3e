package finding

import (
	"slices"
	"testing"
)

func TestMergeSubjectsSaysAWarningOnce(t *testing.T) {
	got := MergeSubjects([]string{"a: busy", "unlike: x", "b: cold", "b: busy"}, []string{"a", "b"})
	if !slices.Equal(got, []string{"a and b: busy", "unlike: x", "b: cold"}) {
		t.Errorf("got %q", got)
	}
}
