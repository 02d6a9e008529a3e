package moreslices

import (
	"slices"
	"strconv"
	"testing"
)

func isEven(n int) bool { return n%2 == 0 }

func TestFilterSharesNoMemoryWithItsInput(t *testing.T) {
	input := []int{2, 1, 4}
	kept := Filter(input, isEven)
	if !slices.Equal(kept, []int{2, 4}) {
		t.Fatalf("kept %v, want [2 4]", kept)
	}
	kept[0] = 0
	_ = append(Filter(input, func(int) bool { return false }), 0)
	if !slices.Equal(input, []int{2, 1, 4}) {
		t.Errorf("the input is now %v", input)
	}
}

// JSON shows a nil slice as null, and an empty one as [].
func TestOnlyNilGivesNil(t *testing.T) {
	if Filter([]int(nil), isEven) != nil || Map(nil, strconv.Itoa) != nil {
		t.Error("nil became an empty slice")
	}
	if Filter([]int{1}, isEven) == nil || Map([]int{}, strconv.Itoa) == nil {
		t.Error("an empty result is nil")
	}
}

func TestInsertSorted(t *testing.T) {
	var set []string
	for _, value := range []string{"b", "", "a", "b", "c"} {
		set = InsertSorted(set, value)
	}
	if !slices.Equal(set, []string{"a", "b", "c"}) {
		t.Errorf("got %q", set)
	}
}

func TestMapConcurrentlyEqualsMap(t *testing.T) {
	var input []int
	for n := range 50 {
		got := MapConcurrently(input, strconv.Itoa)
		want := Map(input, strconv.Itoa)
		if !slices.Equal(got, want) || (got == nil) != (want == nil) {
			t.Fatalf("%v gives %v, want %v", input, got, want)
		}
		input = append(input, n)
	}
}
