package answers_test

import (
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// usedArchive returns an archive after a month of use, and the experiments of its main matrix, in
// which raftembed is fastest. All other experiments on that workload favour another store. The
// archive of 0.4.0 supplies gates, a bisection and capacity searches.
func usedArchive(t *testing.T) (s clitest.Shell, matrix []int64) {
	t.Helper()
	s = clitest.HistoryShell(t)
	file := filepath.Join(s.Dir, "benchctl.db")
	testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "fe603a43"), file))
	s.Change(t, "update runs set started_at = '2025' || substr(started_at, 5)") // before the new runs, whatever today is
	into, err := archive.Open(t.Context(), file)
	testenv.Must(t, err)
	right, wrong := map[string]float64{"etcd": 1, "nats": 1.5, "raftembed": 3}, map[string]float64{"etcd": 9, "nats": 4, "raftembed": 2}
	main := clitest.PastWork{Speeds: right, Nodes: []int{1, 3}, Threads: []int{1, 4}, Repeats: 5, Paired: true, Duration: "2s"}
	older, rebuilt, interrupted := main, main, main
	older.Speeds, older.Duration = wrong, "1s"
	rebuilt.Plugin, rebuilt.LessMemory = "b", 8<<10
	interrupted.Speeds, interrupted.Duration, interrupted.StopAfter = wrong, "3s", 17
	older.ArchiveInto(t, into)
	matrix = []int64{main.ArchiveInto(t, into), rebuilt.ArchiveInto(t, into)}
	interrupted.ArchiveInto(t, into)
	one := []int{1}
	for _, p := range []clitest.PastWork{
		{Speeds: map[string]float64{"raftembed": 0.2}, Nodes: []int{1, 3}, Threads: []int{10}, Repeats: 1, Duration: "5s"},
		{Speeds: wrong, Nodes: []int{3}, Threads: one, Repeats: 3, Duration: "5s"},
		{Speeds: wrong, Nodes: []int{3}, Threads: one, Repeats: 1, Duration: "2s", State: record.Failed},
	} {
		p.ArchiveInto(t, into)
	}
	for night := range 9 {
		nightly := clitest.PastWork{Speeds: map[string]float64{"etcd": 20}, Nodes: one, Threads: one, Repeats: 4, Duration: "5s", Labels: map[string]string{"commit": fmt.Sprint(night)}}
		nightly.ArchiveInto(t, into)
	}
	testenv.Must(t, into.Close())
	importNights(t, s, "", nil, func(int) []string { return nil })
	return s, matrix
}

func TestUsedArchive(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	s, matrix := usedArchive(t)
	summaryOf := func(selection string) *summary.Summary {
		var results struct {
			Workloads []struct {
				Workload string
				Summary  struct{ Headline, Basis string }
			}
		}
		testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl report --json "+selection)), &results))
		for _, l := range results.Workloads {
			if l.Workload == "create-set-delete" {
				return &summary.Summary{Headline: l.Summary.Headline, Basis: l.Summary.Basis}
			}
		}
		t.Fatalf("the report of %q lacks the workload", selection)
		return nil
	}
	whole := summaryOf(fmt.Sprint("experiment:", matrix[1])).Headline
	_, headline, _ := strings.Cut(whole, " threads, ") // an answer names the setup in its second sentence
	if !strings.HasPrefix(headline, "raftembed is") {
		t.Fatalf("the matrix alone gives %q", whole)
	}
	basis := fmt.Sprint("60 runs of experiment ", matrix[1])
	if all := summaryOf(""); all.Headline != whole || !strings.Contains(all.Basis, basis) {
		t.Errorf("the whole archive gives %q, %q; want %q", all.Headline, all.Basis, whole)
	}
	wants := func(source, text string, facts ...string) {
		t.Helper()
		text = strings.Join(strings.Fields(html.UnescapeString(clitest.Tags.ReplaceAllString(text, " "))), " ")
		for _, fact := range facts {
			if !strings.Contains(text, fact) {
				t.Errorf("%s lacks %q:\n%.3000s", source, fact, text)
			}
		}
		listsOthers := strings.Contains(source, "review/") || source == "the list of all" // some of which have no leader
		if strings.Contains(text, "inconclusive") && !listsOthers {
			t.Errorf("%s finds no leader", source)
		}
	}
	source := fmt.Sprint("Archived as experiment ", matrix[1])
	for _, line := range []string{
		"benchctl report",
		"benchctl report workload:create-set-delete",
		"benchctl compare --by store workload:create-set-delete",
		"benchctl compare --by store --vs etcd workload:create-set-delete --format markdown",
	} {
		wants(line, s.Must(t, line), headline, source)
	}
	wants("review/index.html", s.Must(t, "benchctl report -o review && cat review/index.html"), headline, basis)
	const leader = "raftembed is fastest"
	wants("review/report.md", s.Must(t, "cat review/report.md"), leader)
	wants("the threads chart", s.Must(t, "benchctl plot threads workload:create-set-delete -o matrix.svg && cat matrix.svg"), leader, basis)
	wants("the verdict chart", s.Must(t, "benchctl plot verdict workload:create-set-delete -o verdict.svg && cat verdict.svg"), leader, basis)
	wants("the latency chart", s.Must(t, "benchctl plot latency workload:create-set-delete nodes:3 -o latency.svg && cat latency.svg"), "raftembed", "30 runs of experiment")
	wants("the list", s.Must(t, fmt.Sprintf("benchctl experiments %d", matrix[0])), "as fast as the runner-up")
	wants("the list of all", s.Must(t, "benchctl experiments last:100"), "bisection", "capacity search", "failed", "interrupted", "imported")
	s.Must(t, "benchctl history store:etcd")
	clitest.ExpectShortAnswers(t, s)
	wants("the short report", s.MustOnTerminal(t, "benchctl report"), headline)
	if parts, err := filepath.Glob(filepath.Join(s.Dir, "matrix-part*")); err != nil || len(parts) > 0 {
		t.Errorf("the matrix chart has the parts %q, %v", parts, err)
	}

	_, pair, _ := strings.Cut(summaryOf("store:etcd,nats workload:create-set-delete").Headline, " threads, ")
	if !strings.Contains(pair, "NATS is") {
		t.Errorf("two of the stores give %q", pair)
	}
	for _, arguments := range []string{"store:etcd store:nats", "store:nats store:etcd", "etcd nats", "--by store store:etcd,nats"} {
		wants("compare "+arguments, s.Must(t, "benchctl compare "+arguments), pair, source)
	}

	address := strings.TrimSuffix(clitest.Served(t, filepath.Join(s.Dir, "benchctl.db")), "/")
	for path, fact := range map[string]string{
		"/compare?select=workload:create-set-delete":          headline,
		"/compare?select=workload:create-set-delete&by=store": headline,
		"/charts/threads?select=workload:create-set-delete":   leader,
		fmt.Sprint("/experiments/", matrix[0]):                "raftembed is",
	} {
		wants(path, clitest.FetchPage(t, address+path), fact)
	}
}

func TestANewerReversalBecomesTheHeadline(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	g := clitest.NewGateDir(t, nil)
	into, err := archive.Open(t.Context(), g.Path("a.db"))
	testenv.Must(t, err)
	clitest.PastWork{Speeds: map[string]float64{"etcd": 2, "zookeeper": 1}, Nodes: []int{1, 3}, Threads: []int{1, 2}, Repeats: 6, Duration: "10s"}.ArchiveInto(t, into)
	clitest.PastWork{Speeds: map[string]float64{"etcd": 2, "zookeeper": 4}, Nodes: []int{3}, Threads: []int{2}, Repeats: 4, Duration: "10s"}.ArchiveInto(t, into)
	testenv.Must(t, into.Close())
	for _, command := range []string{"report", "report etcd zookeeper", "compare etcd zookeeper", "compare --by store"} {
		got := g.Reported(strings.Fields(command)...).Headlines()
		if !strings.Contains(got[0], "ZooKeeper is ") {
			t.Errorf("%s concludes %q", command, got)
		}
	}
}
