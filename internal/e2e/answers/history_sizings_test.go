package answers_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Experiment 2 repeats the sizing 1 with a slower alpha. Experiment 3 sizes another store, and 4 is a newer import without a history.
func TestASizingIsItsTableOfCandidatesInEveryCommand(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	store := func(write time.Duration) clitest.StoreModel {
		return clitest.StoreModel{Workers: 20, Read: 4 * time.Millisecond, Write: map[int]time.Duration{3: write}, Crash: time.Second, Silence: time.Second}
	}
	flags := []string{"--nodes", "3", "--duration", "10s", "--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100ms"}
	steady := store(7 * time.Millisecond)
	archive := clitest.RunModelledSuite(t, "sizing", map[string]clitest.StoreModel{"alpha": store(12 * time.Millisecond), "beta": steady}, flags...).Archive
	flags = append(flags, "--archive", archive)
	repeat := clitest.RunModelledSuite(t, "sizing", map[string]clitest.StoreModel{"alpha": store(31 * time.Millisecond), "beta": steady}, flags...)
	clitest.RunModelledSuite(t, "sizing", map[string]clitest.StoreModel{"gamma": steady}, flags...)
	const once = "store,nodes,threads,workload,op,ops,throughput,started_at\nalpha,3,1,kv,put,1000,100,2026-03-02\n"
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "once.csv"), []byte(once), 0o600))
	clitest.ArchiveOutput(t, archive, "import", filepath.Join(dir, "once.csv"))

	since := repeat.OverTime[0].SincePrevious
	clitest.ExpectMentions(t, since, "alpha", "12.6 ms", "32.5 ms")
	if strings.Contains(since, "beta") {
		t.Errorf("beta did not move, but the repeat ends with %q", since)
	}

	baseline := filepath.Join(dir, "baseline.db")
	clitest.ArchiveOutput(t, baseline, "archive", "merge", archive)
	const step = "load_failover"
	for command, facts := range map[string][]string{
		"compare 1 2":                          {"12.6 ms", "32.5 ms"},
		"compare 2 1 --metric p50":             {"12.6 ms", "32.5 ms"},
		"compare --by experiment 1,2":          {"12.6 ms", "32.5 ms"},
		"compare 1 3":                          {"12.6 ms", "gamma"},
		"history":                              {"12.6 ms", "32.5 ms"},
		"history 1,2,3":                        {"12.6 ms", "32.5 ms", "gamma"},
		"history 3":                            {"gamma"},
		"compare experiment:2 --baseline FILE": {"32.5 ms", "baseline"},
	} {
		out := string(clitest.ArchiveOutput(t, archive, strings.Fields(strings.Replace(command, "FILE", baseline, 1))...))
		clitest.ExpectMentions(t, out, append(facts, "candidate")...)
		if strings.Contains(out, step) || strings.Count(out, "\n") > 40 {
			t.Errorf("%s has more than the candidates:\n%s", command, out)
		}
	}
	named := string(clitest.ArchiveOutput(t, archive, "compare", "experiment:1 phase:"+step, "experiment:2 phase:"+step))
	clitest.ExpectMentions(t, named, "writes/set")

	address := clitest.Served(t, archive)
	page := plainWords(clitest.PageAt(t, address+"compare?baseline=experiment:1&select=experiment:2"))
	clitest.ExpectMentions(t, page, "12.6 ms", "32.5 ms", "p99 latency")
	if strings.Contains(page, step) {
		t.Errorf("the page has the steps:\n%s", page)
	}

	drawn := map[string]string{}
	for _, line := range csvLines(t, clitest.PageAt(t, address+"files/history.csv")) {
		if strings.Contains(line["panel"], "p99") && line["series"] == "alpha" {
			drawn[line["experiments"]] = line["value"]
		}
	}
	if len(drawn) != 2 || !strings.HasPrefix(drawn["1"], "12") || !strings.HasPrefix(drawn["2"], "32") {
		t.Errorf("the p99 of alpha is drawn as %v", drawn)
	}
	first, again := filepath.Join(dir, "first.svg"), filepath.Join(dir, "again.svg")
	clitest.ArchiveOutput(t, archive, "plot", "history", "-o", first)
	clitest.ArchiveOutput(t, archive, "plot", "--from", first, "-o", again)
	original, err := os.ReadFile(first)
	testenv.Must(t, err)
	redrawn, err := os.ReadFile(again)
	testenv.Must(t, err)
	if !bytes.Equal(original, redrawn) {
		t.Error("the chart is not redrawn from its file")
	}
}
