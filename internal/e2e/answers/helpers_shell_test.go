package answers_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// importNights imports 20 nights of two series. From the 13th night, p99 is 60 % higher and the
// columns have the values that `changed` returns.
func importNights(t *testing.T, s clitest.Shell, flags string, columns []string, changed func(night int) []string) {
	t.Helper()
	var text strings.Builder
	rows := [][]string{append([]string{"store", "nodes", "threads", "op", "ops", "throughput", "p99_ns", "started_at"}, columns...)}
	for night := range 20 {
		p99 := 17_000_000 + night*7%5*100_001
		if night >= 12 {
			p99 += p99 * 6 / 10
		}
		for _, threads := range []string{"1", "10"} {
			row := []string{"etcd", "3", threads, "set", "10000", strconv.Itoa(4000 + night*3%7), strconv.Itoa(p99), fmt.Sprintf("2026-11-%02d", night+1)}
			rows = append(rows, append(row, changed(night)...))
		}
	}
	testenv.Must(t, csv.NewWriter(&text).WriteAll(rows))
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "nights.csv"), []byte(text.String()), 0o600))
	s.Must(t, "benchctl import nights.csv "+flags)
}

// onlyChange returns the single change of a history, after checking that the text and Markdown
// outputs print its command.
func onlyChange(t *testing.T, s clitest.Shell, arguments string) *jsondoc.Change {
	t.Helper()
	var h jsondoc.History
	if out := s.Must(t, "benchctl history --json "+arguments); json.Unmarshal([]byte(out), &h) != nil || len(h.Changes) != 1 {
		t.Fatalf("want one change:\n%s", out)
	}
	c := h.Changes[0]
	clitest.ExpectMentions(t, s.Must(t, "benchctl history --notes "+arguments), c.Sentence)
	if text := s.Must(t, "benchctl history "+arguments); !strings.Contains(text, "\n  "+c.Command+"\n") {
		t.Errorf("the text lacks %s:\n%s", c.Command, text)
	}
	markdown := s.Must(t, "benchctl history --format markdown "+arguments)
	if prose, _, found := strings.Cut(markdown, "```sh\n"+c.Command+"\n"); !found || regexp.MustCompile(`[^\\](<b>|\*a)`).MatchString(prose) {
		t.Errorf("the Markdown lacks the command, or is not escaped:\n%s", markdown)
	}
	return c
}

// unwrappedOutput runs a benchctl command, and returns its output on one line, with single spaces.
func unwrappedOutput(t *testing.T, s clitest.Shell, command string) string {
	t.Helper()
	return strings.Join(strings.Fields(s.Must(t, "benchctl "+command)), " ")
}

// pastReport is the part of a JSON report that says which runs were used.
type pastReport struct {
	Verdict   *jsondoc.Verdict
	Workloads []struct {
		Series  []struct{ Runs int }
		Summary struct {
			Headline, Basis string
			Sentences       []string
			Ranking         []struct{ Entries []struct{ Side string } }
			Changes         []summary.Contradiction
			Experiments     []summary.ExperimentFinding
		}
	}
}

// readPastReport returns the JSON report on a selection.
func readPastReport(t *testing.T, s clitest.Shell, selection string) (r pastReport) {
	t.Helper()
	testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl report --json "+selection)), &r))
	return r
}

// ranked returns the sides of the first workload's first ranking, in order.
func (r pastReport) ranked() (sides []string) {
	for _, e := range r.Workloads[0].Summary.Ranking[0].Entries {
		sides = append(sides, e.Side)
	}
	return sides
}

// expectDrawn plots chart.svg, checks the number of its runs, and returns the terminal's output.
func expectDrawn(t *testing.T, s clitest.Shell, arguments string, runs int) string {
	t.Helper()
	said := s.Must(t, "benchctl plot "+arguments+" -o chart.svg 2>&1")
	p, err := present.ReadChart(filepath.Join(s.Dir, "chart.svg"))
	testenv.Must(t, err)
	if len(p.Runs) != runs || !strings.Contains(s.Must(t, "cat chart.svg"), fmt.Sprintf("%d runs", runs)) {
		t.Errorf("plot %s has %d runs, want %d", arguments, len(p.Runs), runs)
	}
	return said
}
