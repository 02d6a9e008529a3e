package metric

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestEveryMetricIsComplete(t *testing.T) {
	valid := regexp.MustCompile(`^[a-z0-9._-]+$`) // the names that thresholds accept
	units := map[string]bool{}
	for _, m := range All() {
		for _, name := range append([]string{m.Name}, m.Aliases...) {
			if found := Of(name).Name; found != m.Name || !valid.MatchString(name) {
				t.Errorf("%s: the name %q is invalid, or finds %q", m.Name, name, found)
			}
		}
		if m.Label == "" || m.Help == "" || m.Group == "" || m.Unit == "" || m.Scope == "" || m.Better == "" && !m.AnswerOnly {
			t.Errorf("%s is incomplete: %+v", m.Name, m)
		}
		if (m.Scope == Fault) != (m.OfFault != nil) || (m.Scope == Fault) == (m.Value != nil) {
			t.Errorf("%s needs OfFault if its scope is Fault, and Value otherwise", m.Name)
		}
		if units[m.Benchfmt] {
			t.Errorf("%s: the benchfmt unit %s is taken", m.Name, m.Benchfmt)
		}
		units[m.Benchfmt] = true
	}
}

func TestValues(t *testing.T) {
	for name, c := range map[string]struct {
		metric  string
		summary record.Summary
		want    float64
		known   bool
	}{
		"enough samples":      {"p95", record.Summary{Ops: 20, P95NS: 7}, 7, true},
		"too few samples":     {"p95", record.Summary{Ops: 19, P95NS: 7}, 7, false},
		"column not read":     {"p95", record.Summary{Ops: 20}, 0, false},
		"no errors":           {"error-rate", record.Summary{Ops: 4}, 0, true},
		"some errors":         {"error-rate", record.Summary{Ops: 3, Errors: 1}, 0.25, true},
		"only errors":         {"error-rate", record.Summary{Errors: 2}, 1, true},
		"no operations":       {"error-rate", record.Summary{}, 0, false},
		"no error to measure": {"error-max", record.Summary{Ops: 4}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got, known := Of(c.metric).Value(Input{Summary: &c.summary, Run: &record.Run{}}); got != c.want || known != c.known {
				t.Errorf("got %v, %v; want %v, %v", got, known, c.want, c.known)
			}
		})
	}
}

func TestDocsListRegistry(t *testing.T) {
	var rows []string // metrics with the same properties share a row
	names, units := map[string][]string{}, map[string][]string{}
	for _, m := range All() {
		name, compared, unit := "`"+m.Name+"`", "on request", m.Benchfmt
		if len(m.Aliases) > 0 {
			name += " (`" + strings.Join(m.Aliases, "`, `") + "`)"
		}
		if m.Default {
			compared = "always"
		}
		if m.AnswerOnly {
			compared = "never: only for `answers`"
		}
		if m.AnswerOnly || m.Scope == Fault && m.Actions == nil {
			unit = "none"
		}
		row := fmt.Sprintf("%s | %s | %s | %s", m.Unit, cmp.Or(m.Better, "neither"), m.Scope, compared)
		if names[row] == nil {
			rows = append(rows, row)
		}
		names[row], units[row] = append(names[row], name), append(units[row], unit)
	}
	var want strings.Builder
	for _, row := range rows {
		fmt.Fprintf(&want, "| %s | %s | %s |\n", strings.Join(names[row], ", "), row, strings.Join(units[row], ", "))
	}
	page, err := os.ReadFile(testenv.Path("docs/reference/metrics.md"))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(page), "--- |\n"+want.String()+"\n") {
		t.Errorf("the table in docs/reference/metrics.md must have these rows:\n%s", &want)
	}
}
