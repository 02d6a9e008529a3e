package selection

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestConditionsAreClassifiedByTheirNegations(t *testing.T) {
	for text, want := range map[string]struct{ exclusions, inclusions, undated string }{
		"NOT store:/a/":                      {"[store:/a/]", "[]", "NOT store:/a/"},
		"-threads:1,5..9 until:2026":         {"[threads:5..9 threads:1,5..9]", "[]", "-threads:1,5..9 (*)"},
		"NOT NOT store:a":                    {"[]", "[store:a]", "NOT NOT store:a"},
		"NOT (NOT until:2026) nodes:3":       {"[]", "[nodes:3]", "NOT (NOT (*)) nodes:3"},
		"NOT (since:2026 -nodes:3) store:a":  {"[since:2026 (since:2026 -nodes:3)]", "[nodes:3 store:a]", "NOT (since:2026 -nodes:3) store:a"},
		"since:2026-01-02 10:00 started:/x/": {"[]", "[started:/x/]", "(*) started:/x/"},
	} {
		e, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		exclusions, _ := e.Exclusions()
		inclusions, _ := e.Inclusions()
		undated, _ := e.AssumeDates(true)
		got := fmt.Sprint(exclusions, inclusions, undated)
		if got != want.exclusions+" "+want.inclusions+" "+want.undated {
			t.Errorf("%s: got %s, want %v", text, got, want)
		}
	}
}

func randomExpression(random *rand.Rand, depth int) string {
	terms := []string{"until:2026", "since:2026", "nodes:3", "store:/a/", "label.password:hunter22"}
	text := terms[random.IntN(len(terms))]
	if depth > 0 && random.IntN(2) == 0 {
		operator := []string{" ", " OR "}[random.IntN(2)]
		text = "(" + randomExpression(random, depth-1) + operator + randomExpression(random, depth-1) + ")"
	}
	return strings.Repeat([]string{"NOT ", "-"}[random.IntN(2)], random.IntN(3)) + text
}

// The law fails if a negated date is taken for one that is not negated.
func TestLawAssumedDatesBoundASelection(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		e, err := Parse(randomExpression(random, 3))
		if err != nil {
			t.Fatal(err)
		}
		run := map[string]string{
			Started: fmt.Sprintf("%d-06-01T00:00:00Z", 2025+random.IntN(3)),
			"nodes": fmt.Sprint(2 + random.IntN(2)),
			"store": []string{"a", "b"}[random.IntN(2)],
		}
		matches := func(e *Expression) bool {
			var values []string
			for _, key := range e.Keys() {
				values = append(values, run[key])
			}
			return e.Match(values)
		}
		for _, assumed := range []bool{false, true} {
			bound, err := e.AssumeDates(assumed)
			if err != nil {
				t.Fatal(err)
			}
			if matches(e) == assumed && matches(bound) != assumed {
				t.Errorf("%q gives %t for %v, but %q does not", e, assumed, run, bound)
			}
		}
	}
}
