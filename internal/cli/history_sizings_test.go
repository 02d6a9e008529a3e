package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Experiment 2 repeats the sizing 1 with a slower alpha. Experiment 3 sizes another store, and 4 is a newer import without a history.
func TestASizingIsItsTableOfCandidatesInEveryCommand(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	store := func(write time.Duration) storeModel {
		return storeModel{workers: 20, read: 4 * time.Millisecond, write: map[int]time.Duration{3: write}, crash: time.Second, silence: time.Second}
	}
	flags := []string{"--nodes", "3", "--duration", "10s", "--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100ms"}
	steady := store(7 * time.Millisecond)
	archive := runModelledSuite(t, "sizing", map[string]storeModel{"alpha": store(12 * time.Millisecond), "beta": steady}, flags...).archive
	flags = append(flags, "--archive", archive)
	repeat := runModelledSuite(t, "sizing", map[string]storeModel{"alpha": store(31 * time.Millisecond), "beta": steady}, flags...)
	runModelledSuite(t, "sizing", map[string]storeModel{"gamma": steady}, flags...)
	const once = "store,nodes,threads,workload,op,ops,throughput,started_at\nalpha,3,1,kv,put,1000,100,2026-03-02\n"
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "once.csv"), []byte(once), 0o600))
	archiveOutput(t, archive, "import", filepath.Join(dir, "once.csv"))

	since := repeat.OverTime[0].SincePrevious
	expectMentions(t, since, "alpha", "12.6 ms", "32.5 ms")
	if strings.Contains(since, "beta") {
		t.Errorf("beta did not move, but the repeat ends with %q", since)
	}

	baseline := filepath.Join(dir, "baseline.db")
	archiveOutput(t, baseline, "archive", "merge", archive)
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
		out := string(archiveOutput(t, archive, strings.Fields(strings.Replace(command, "FILE", baseline, 1))...))
		expectMentions(t, out, append(facts, "candidate")...)
		if strings.Contains(out, step) || strings.Count(out, "\n") > 40 {
			t.Errorf("%s has more than the candidates:\n%s", command, out)
		}
	}
	named := string(archiveOutput(t, archive, "compare", "experiment:1 phase:"+step, "experiment:2 phase:"+step))
	expectMentions(t, named, "writes/set")

	address := served(t, archive)
	page := plainWords(pageAt(t, address+"compare?baseline=experiment:1&select=experiment:2"))
	expectMentions(t, page, "12.6 ms", "32.5 ms", "p99 latency")
	if strings.Contains(page, step) {
		t.Errorf("the page has the steps:\n%s", page)
	}

	drawn := map[string]string{}
	for _, line := range csvLines(t, pageAt(t, address+"files/history.csv")) {
		if strings.Contains(line["panel"], "p99") && line["series"] == "alpha" {
			drawn[line["experiments"]] = line["value"]
		}
	}
	if len(drawn) != 2 || !strings.HasPrefix(drawn["1"], "12") || !strings.HasPrefix(drawn["2"], "32") {
		t.Errorf("the p99 of alpha is drawn as %v", drawn)
	}
	first, again := filepath.Join(dir, "first.svg"), filepath.Join(dir, "again.svg")
	archiveOutput(t, archive, "plot", "history", "-o", first)
	archiveOutput(t, archive, "plot", "--from", first, "-o", again)
	original, err := os.ReadFile(first)
	testenv.Must(t, err)
	redrawn, err := os.ReadFile(again)
	testenv.Must(t, err)
	if !bytes.Equal(original, redrawn) {
		t.Error("the chart is not redrawn from its file")
	}
}
