package memo

import "testing"

func TestATableComputesOnceAndStaysSmall(t *testing.T) {
	var table Table[int, int]
	calls := 0
	for key := range 2*defaultMax + 1 {
		for range 2 {
			got := table.Get(key, func() int {
				calls++
				return -key
			})
			if got != -key || calls != key+1 || len(table.values) > defaultMax {
				t.Fatalf("key %d gives %d after %d calls, with %d entries", key, got, calls, len(table.values))
			}
		}
	}
}
