package answers_test

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// plantedChanges describes one import of weekly results. An upgrade lets etcd's writes gain 45 % with 64 threads,
// and later those of five ZooKeeper nodes lose 40 %.
type plantedChanges struct {
	weeks, repeats int
	upgrade, loss  int  // the first week of each change
	other          bool // the first week also has another workload
}

func weekStart(week int) time.Time { return time.Date(2026, 9, 7+7*week, 10, 0, 0, 0, time.UTC) }

func (p plantedChanges) importInto(t *testing.T, s clitest.Shell) {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(p.weeks), 1))
	var b strings.Builder
	b.WriteString("workload,store,store_version,nodes,threads,op,ops,throughput,p50_ns,p99_ns,started_at\n")
	for i := range p.weeks * p.repeats {
		week := i / p.repeats
		started := weekStart(week).Add(time.Duration(i%p.repeats) * time.Minute).Format(time.RFC3339)
		add := func(workload, store, version string, nodes, threads int, factor float64) {
			rate := factor * 4000 * math.Exp(0.02*random.NormFloat64())
			fmt.Fprintf(&b, "%s,%s,%s,%d,%d,put,6000,%.0f,%.0f,%.0f,%s\n", workload, store, version, nodes, threads, rate, 1e10/rate, 4e10/rate, started)
		}
		for _, nodes := range []int{1, 3, 5} {
			for _, threads := range []int{16, 64} {
				version, gain, loss := "3.5.17", 1.0, 1.0
				if week >= p.upgrade {
					version = "3.6.4"
				}
				if week >= p.upgrade && threads == 64 {
					gain = 1.45
				}
				if week >= p.loss && nodes == 5 {
					loss = 0.6
				}
				add("kv", "etcd", version, nodes, threads, gain)
				add("kv", "zookeeper", "3.9.2", nodes, threads, loss)
			}
		}
		if p.other && week == 0 {
			add("other", "nats", "2.11", 1, 1, 1)
		}
	}
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "weeks.csv"), []byte(b.String()), 0o600))
	s.Must(t, "benchctl import weeks.csv")
}

func TestLawEveryViewBeginsWithTheFirstChange(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, p := range map[string]plantedChanges{
		"both analyses find both":  {weeks: 10, repeats: 1, upgrade: 5, loss: 7},
		"one change is recent":     {weeks: 12, repeats: 3, upgrade: 4, loss: 10},
		"older than the tables":    {weeks: 112, repeats: 1, upgrade: 4, loss: 8},
		"too short for the search": {weeks: 5, repeats: 3, upgrade: 2, loss: 4, other: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := clitest.HistoryShell(t)
			s.Env = append(s.Env, "TZ=UTC")
			p.importInto(t, s)
			var h jsondoc.History
			testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl history --json workload:kv")), &h))
			if len(h.Changes) != 2 || !h.Changes[0].Time.Equal(weekStart(p.loss)) || !h.Changes[1].Time.Equal(weekStart(p.upgrade)) || h.Unconfirmed != nil {
				t.Fatalf("want the loss and then the upgrade: %+v", h)
			}
			expectDatesOfTables(t, s.Must(t, "benchctl history --json workload:kv"), h)
			views := map[string]string{}
			for _, command := range []string{"history", "history --notes", "history --format markdown", "experiments", "report 1", "report --notes"} {
				views[command] = unwrappedOutput(t, s, command+" workload:kv")
			}
			for _, command := range []string{"plot history", "plot history --brief"} {
				s.Must(t, "benchctl "+command+" -o chart.svg")
				views[command] = strings.Join(clitest.TextsOfChart(t, filepath.Join(s.Dir, "chart.svg")), " ")
			}
			address := clitest.Served(t, filepath.Join(s.Dir, "benchctl.db"))
			for _, page := range []string{"charts/history", "compare", "files/report.html"} {
				views[page] = html.UnescapeString(clitest.FetchPage(t, address+page+"?select=workload:kv"+format.If(page == "compare", "&notes=yes")))
			}
			claim := regexp.MustCompile(`\w+'s [\w ]+ (rose|fell) by \d+ %`)
			want := claim.FindString(h.Changes[0].Sentence)
			for view, text := range views {
				got := claim.FindString(strings.ReplaceAll(text, " (kv)", ""))
				if got != want || got == "" {
					t.Errorf("%s begins with %q, want %q:\n%.1000s", view, got, want, text)
				}
				for _, stated := range statedDate.FindAllStringSubmatch(text, -1) {
					week := map[string]int{"etcd": p.upgrade, "ZooKeeper": p.loss}[stated[1]]
					if stated[2] != weekStart(week).Format("2 Jan") {
						t.Errorf("%s has %q, but that change was in week %d", view, stated[0], week)
					}
				}
				if !strings.Contains(text, weekStart(p.loss).Format("2 Jan")) && view != "experiments" {
					t.Errorf("%s lacks the date of the first change:\n%.1000s", view, text)
				}
			}
		})
	}
}

var statedDate = regexp.MustCompile(`(etcd|ZooKeeper)'s [\w ]+ (?:rose|fell) by [^']{1,80}? on (\d+ \w{3})`)

// expectDatesOfTables checks that each marked comparison in `over_time` has the date of the change whose sentence it has.
func expectDatesOfTables(t *testing.T, document string, h jsondoc.History) {
	t.Helper()
	var answer struct {
		OverTime []struct {
			Experiments []struct{ Started time.Time }
			Comparisons []struct {
				After    int `json:"after_index"`
				Sentence string
			}
		} `json:"over_time"`
	}
	testenv.Must(t, json.Unmarshal([]byte(document), &answer))
	table := answer.OverTime[0]
	for _, c := range h.Changes {
		var dates []time.Time
		for _, compared := range table.Comparisons {
			if compared.Sentence == c.Sentence+"." {
				dates = append(dates, table.Experiments[compared.After].Started)
			}
		}
		if c.Time.After(table.Experiments[0].Started) && (len(dates) != 1 || !dates[0].Equal(c.Time)) {
			t.Errorf("the change of %v has the dates %v in over_time", c.Time, dates)
		}
	}
}

// The median is not tested against controls, so only the search can state its change.
func TestHistoryListsAChangeThatNoTableHas(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	importNights(t, s, "", []string{"p50_ns"}, func(night int) []string {
		median := 2_000_000 + night*7%5*10_001
		if night >= 6 {
			median *= 2
		}
		return []string{fmt.Sprint(median)}
	})
	for _, command := range []string{"history", "experiments"} {
		text := unwrappedOutput(t, s, command)
		clitest.ExpectMentions(t, text, "on 7 Nov 2026", "13 Nov")
	}
}
