package selection

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
)

func parseAll(t *testing.T, texts ...string) (all []*Expression) {
	t.Helper()
	for _, text := range texts {
		e, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e)
	}
	return all
}

func gridValue(item int, key string) string {
	return map[string]string{
		"threads": strconv.Itoa(item / 2), "store": []string{"a", "b"}[item%2], "workload": "w", "workload-version": strconv.Itoa(item % 3),
	}[key]
}

func TestMatchAnyAgreesWithMatch(t *testing.T) {
	const n = 20
	all := parseAll(t, "threads:3", "threads:3 store:b", "threads:2..4,7", "threads:(1 OR 2) NOT store:a", "threads:1 OR store:b", "NOT threads:1..8",
		"NOT (threads:1 store:a)", "(threads:1 OR threads:5..6) store:a", "store:/a/ threads:..1", "workload:w@1", "threads:99", `label.x:""`, "label.x:y", "NOT NOT store:a")
	for _, pair := range [][2]int{{0, 0}, {0, 1}, {1, 5}} {
		for i := range all {
			some := []*Expression{all[(i+pair[0])%len(all)], all[(i+pair[1])%len(all)]}
			wantSelected, wantUsed := make([]bool, n), make([]bool, len(some))
			for j, e := range some {
				for item := range n {
					var values []string
					for _, key := range e.Keys() {
						values = append(values, gridValue(item, key))
					}
					if e.Match(values) {
						wantSelected[item], wantUsed[j] = true, true
					}
				}
			}
			if selected, used := MatchAny(some, n, gridValue); !slices.Equal(selected, wantSelected) || !slices.Equal(used, wantUsed) {
				t.Errorf("%q: %v and %v, want %v and %v", some, selected, used, wantSelected, wantUsed)
			}
		}
	}
}

// Every evaluation of an expression allocates, so allocations show how many there are.
func TestMatchAnyDoesNotTryEveryPair(t *testing.T) {
	const items, expressions = 2000, 1000
	var texts []string
	for i := range expressions {
		texts = append(texts, fmt.Sprintf("store:a threads:%d", i))
	}
	all, reads := parseAll(t, texts...), 0
	allocations := testing.AllocsPerRun(1, func() {
		reads = 0
		MatchAny(all, items, func(item int, key string) string { reads++; return gridValue(item, key) })
	})
	if reads != 2*items || allocations > 50*(items+expressions) {
		t.Errorf("%d values were read, with %v allocations", reads, allocations)
	}
	for _, e := range all {
		if len(e.required) != 2 {
			t.Fatalf("%q requires %v", e, e.required)
		}
	}
}
