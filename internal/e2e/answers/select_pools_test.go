package answers_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// singleRuns describes an import with one run of two stores on each day.
type singleRuns struct {
	days  int
	noise float64
	speed func(store string, day int) float64
}

func (r singleRuns) shell(t *testing.T) clitest.Shell {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2))
	var b strings.Builder
	b.WriteString("store,threads,op,ops,throughput,started_at\n")
	for day := range r.days {
		for _, store := range []string{"alpha", "beta"} {
			rate := 4000 * r.speed(store, day) * math.Exp(r.noise*random.NormFloat64())
			fmt.Fprintf(&b, "%s,8,put,100000,%.0f,%s\n", store, rate, weekStart(0).AddDate(0, 0, day).Format(time.RFC3339))
		}
	}
	s := clitest.HistoryShell(t)
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "days.csv"), []byte(b.String()), 0o600))
	s.Must(t, "benchctl import days.csv")
	return s
}

// speedOfAlpha gives alpha a speed on the days in [from, until), and another on the rest.
func speedOfAlpha(usual float64, from, until int, unusual float64) func(string, int) float64 {
	return func(store string, day int) float64 {
		switch {
		case store != "alpha":
			return 1
		case from <= day && day < until:
			return unusual
		}
		return usual
	}
}

func TestPoolsOfSingleRuns(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	drift := func(store string, day int) float64 { return speedOfAlpha(1.25-0.01*float64(day), 0, 0, 0)(store, day) }
	shortDrift := func(store string, day int) float64 { return speedOfAlpha(1.15-0.035*float64(day), 0, 0, 0)(store, day) }
	weekends := func(store string, day int) float64 {
		return speedOfAlpha(1.3, 0, 0, 0)(store, day) * []float64{1, 1, 1, 1, 1, 1.25, 1.25}[day%7]
	}
	for name, c := range map[string]struct {
		singleRuns
		pooled          int
		decided, listed bool
	}{
		"a small steady lead":       {singleRuns{30, 0.06, speedOfAlpha(1.08, 0, 0, 0)}, 30, true, false},
		"one recent bad run":        {singleRuns{30, 0.04, speedOfAlpha(1.3, 28, 29, 0.4)}, 30, true, false},
		"a step of under 10 %":      {singleRuns{30, 0.01, speedOfAlpha(1.3, 20, 30, 1.2)}, 10, true, true},
		"a step two days ago":       {singleRuns{30, 0.04, speedOfAlpha(1.15, 28, 30, 0.85)}, 2, false, true},
		"a drift":                   {singleRuns{42, 0.01, drift}, 6, true, true},
		"a short drift":             {singleRuns{12, 0.002, shortDrift}, 6, true, true},
		"an unlisted contradiction": {singleRuns{42, 0.005, weekends}, 2, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := c.shell(t)
			var h jsondoc.History
			testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl history --json")), &h))
			if (len(h.Changes) > 0) != c.listed {
				t.Fatalf("the history lists %d changes", len(h.Changes))
			}
			for _, selection := range []string{"", "alpha beta", "experiment:1"} {
				runs := readPastReport(t, s, selection).Workloads[0].Series[0].Runs
				if runs != c.pooled {
					t.Errorf("report %s pools %d runs, want %d", selection, runs, c.pooled)
				}
			}
			document := s.Must(t, "benchctl compare alpha beta --json")
			if strings.Contains(document, `"outcome": "different"`) != c.decided {
				t.Errorf("want decided = %v: %s", c.decided, document)
			}
			drawn := expectDrawn(t, s, "throughput", 2*c.pooled)
			for _, said := range []string{unwrappedOutput(t, s, "report"), unwrappedOutput(t, s, "compare alpha beta"), drawn} {
				if strings.Contains(said, "benchctl history") != c.listed {
					t.Errorf("want the history named = %v: %s", c.listed, said)
				}
			}
		})
	}
}
