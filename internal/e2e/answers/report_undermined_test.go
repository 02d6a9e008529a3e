package answers_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestEachSlideOfAResultStatesItsWeakenedGuarantees(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	words := []string{"no fsync", "before replication"}
	for name, c := range map[string]struct{ guarantee, want string }{
		"healthy":        {`'$.durability', 'fsync'`, ""},
		"no fsync":       {`'$.durability', 'memory'`, words[0]},
		"no replication": {`'$.held_by', 'primary'`, words[1]},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, "5cb01816")
			changeArchive(t, file, "update runs set seal = null, guarantees = json_set(guarantees, "+c.guarantee+")") // all stores are still alike
			deck := deckOf(t, t.TempDir(), file, "9,10")
			delete(deck, "features")
			for slide, texts := range deck {
				for _, word := range words {
					if slidetest.Contains(texts, word) != (word == c.want) {
						t.Errorf("%s should state only %q: %q", slide, c.want, texts)
					}
				}
			}
		})
	}
}

func TestTheFirstSlideHasTheValueSizeAndTheReadMode(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.ReleaseArchive(t, "5cb01816")
	changeArchive(t, file, `update runs set seal = null, guarantees = json_set(guarantees, '$.reads', 'linearizable')`)
	for _, c := range []struct{ selection, first string }{{"9,10", "review"}, {"10", "review"}, {"10", "headroom"}, {"9", "stores"}} {
		text := strings.Join(deckOf(t, t.TempDir(), file, c.selection, "--slides", c.first+",method")[c.first], " ")
		clitest.ExpectMentions(t, strings.ToLower(text), "values of", "linearizable reads")
	}
}

func TestEveryChartWarnsOfALaterViolation(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, "archives/notebook.db.gz")
	chart := filepath.Join(t.TempDir(), "chart.svg")
	redrawn := filepath.Join(t.TempDir(), "redrawn.svg")
	expect := func(want bool) {
		t.Helper()
		for _, kind := range []string{"answers", "latency", "throughput"} {
			clitest.ArchiveOutput(t, file, "plot", kind, "workload:cache", "-o", chart)
			clitest.ArchiveOutput(t, file, "plot", "--from", chart, "-o", redrawn)
			for _, texts := range [][]string{clitest.TextsOfChart(t, chart), clitest.TextsOfChart(t, redrawn)} {
				if slidetest.Contains(texts, "read-back") != want {
					t.Errorf("%s should name the violation: %t; it has %q", kind, want, texts)
				}
			}
		}
	}
	expect(false)
	changeArchive(t, file, `update runs set seal = null, state = 'failed' where id = (select max(id) from runs where experiment = 7);
		update verdicts set result = 'violated' where property = 'read-back' and run_id = (select max(id) from runs where experiment = 7)`)
	expect(true)
}
