package answers_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// upgradedArchive imports 24 nights of two stores. The p99 of etcd rises at an upgrade, and the
// throughput of zookeeper rises without a recorded cause. It returns the archive and the sentences
// of `benchctl history`.
func upgradedArchive(t *testing.T) (file string, sentences []string) {
	t.Helper()
	dir := t.TempDir()
	csv := "workload,store,store_version,nodes,threads,op,ops,throughput,p99_ns,date\n"
	for day := 1; day <= 24; day++ {
		version, p99, throughput := "3.5.15", 17_000_000+day%3*200_000, 2500+day%4*15
		if day >= 15 {
			version, p99 = "3.5.16", p99*8/5
		}
		if day >= 8 {
			throughput += 500
		}
		csv += fmt.Sprintf("writes,etcd,%s,3,10,set,9000,%d,%d,2026-11-%02d\n", version, 4000+day%5*15, p99, day)
		csv += fmt.Sprintf("writes,zookeeper,3.9,3,10,set,9000,%d,%d,2026-11-%02d\n", throughput, 11_000_000+day%4*100_000, day)
	}
	if err := os.WriteFile(filepath.Join(dir, "nights.csv"), []byte(csv), 0o600); err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(dir, "a.db")
	if s := clitest.Start(t, file, "import", filepath.Join(dir, "nights.csv")); s.Wait() != 0 {
		t.Fatal(s.Stderr.String())
	}
	s := clitest.Start(t, file, "history", "--json")
	if s.Wait() != 0 {
		t.Fatal(s.Stderr.String())
	}
	var history struct{ Changes []struct{ Sentence string } }
	if err := json.Unmarshal(s.Stdout.Bytes(), &history); err != nil || len(history.Changes) != 2 {
		t.Fatalf("%v in %s", err, s.Stdout.String())
	}
	for _, c := range history.Changes {
		sentences = append(sentences, c.Sentence)
	}
	return file, sentences
}

func TestHistoryChartAgreesWithTheCommand(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file, sentences := upgradedArchive(t)
	plot := func(args ...string) string {
		t.Helper()
		out := filepath.Join(t.TempDir(), "history.svg")
		if s := clitest.Start(t, file, append([]string{"plot", "-o", out}, args...)...); s.Wait() != 0 {
			t.Fatal(s.Stderr.String())
		}
		return out
	}
	opening := readOverTime(t, file, "history").OverTime[0].Headline
	for i, sentence := range append([]string{opening}, sentences...) { // without a number, the chart follows the table
		drawn := plot("history", "--change", strconv.Itoa(i))
		for _, chart := range []string{drawn, plot("--from", drawn)} {
			title := clitest.TextsOfChart(t, chart)[0]
			if !strings.Contains(title, " %") {
				t.Errorf("the title %q states no change", title)
			}
			for word := range strings.FieldsSeq(strings.NewReplacer("'s", "", " by ", " ").Replace(title)) {
				if !strings.Contains(strings.ToLower(sentence), strings.ToLower(word)) {
					t.Errorf("change %d is %q, but the chart's title is %q", i, sentence, title)
				}
			}
		}
	}
	if s := clitest.Start(t, file, "plot", "history", "--change", "3", "-o", filepath.Join(t.TempDir(), "x.svg")); s.Wait() != cmdenv.ExitUsage {
		t.Errorf("a change that does not exist: %s", s.Stderr.String())
	}
}
