package selection_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestAMachineTermMatchesEitherNumber(t *testing.T) {
	runs := []map[string]string{
		{"machine": "1", "controller": "1"},
		{"machine": "1001", "controller": "1"},
		{"machine": "1002", "controller": "2"},
	}
	for text, want := range map[string]string{
		"machine:1":                    "yy-",
		"machine:1001":                 "-y-",
		"machine:2,1001":               "-yy",
		"machine:..2":                  "yyy",
		"machine:/^2$/":                "--y",
		"NOT machine:1":                "--y",
		"NOT machine:1001,1002":        "y--",
		"machine:1 NOT machine:1001..": "y--",
		"machine:3":                    "---",
	} {
		e, err := selection.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		seen := e.Seen()
		among, _ := selection.MatchAny([]*selection.Expression{e}, len(runs), func(i int, key string) string { return runs[i][key] })
		for i, run := range runs {
			var values []string
			for _, key := range e.Keys() {
				values = append(values, run[key])
			}
			seen.Add(values)
			if got := e.Match(values); got != (want[i] == 'y') || got != among[i] {
				t.Errorf("%s on %v: Match gives %t, and MatchAny %t", text, run, got, among[i])
			}
		}
		if missing := seen.Missing(); (len(missing) > 0) != (want == "---") {
			t.Errorf("%s: the unmatched terms are %v", text, missing)
		}
	}
}
