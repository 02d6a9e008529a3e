package runs_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// nightsOfBuilds returns an archive with a short experiment for each digit of `builds`, which stands for its plugin's hash.
// The store has the given speed in the last `changed` of them.
func nightsOfBuilds(t *testing.T, builds string, changed int, speed float64) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "a.db")
	into, err := archive.Open(t.Context(), file)
	testenv.Must(t, err)
	for night, build := range builds {
		work := clitest.PastWork{Speeds: map[string]float64{"etcd": 10}, Nodes: []int{1}, Threads: []int{1}, Repeats: 2, Duration: "5s", Plugin: string(build)}
		if night >= len(builds)-changed {
			work.Speeds["etcd"] = speed
		}
		work.ArchiveInto(t, into)
	}
	testenv.Must(t, into.Close())
	return file
}

func TestTwoBuildsOfAPluginAreToldApart(t *testing.T) {
	t.Parallel()
	file := nightsOfBuilds(t, "ab", 0, 0)
	for _, selection := range [][]string{nil, {"1,2"}} {
		report := clitest.ArchiveOutput(t, file, slices.Concat([]string{"report", "--json"}, selection)...)
		clitest.ExpectMentions(t, string(report), "2 runs of experiment 2")
	}
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "compare", "1", "2")), strings.Repeat("a", 12), strings.Repeat("b", 12))
}

// Each night alone has too few runs for a verdict, so a gate must keep pooling them.
func TestAnUpgradeOfThePluginsChangesNoExitCode(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	threshold := []string{"--fail-on", "throughput<-20%"}
	for speed, want := range map[float64]int{10: cmdenv.ExitDone, 5: cmdenv.ExitThreshold} {
		for _, builds := range []struct{ baseline, candidate string }{{"aaa", "aaa"}, {"aaa", "bbb"}, {"aab", "bbc"}} {
			baseline := nightsOfBuilds(t, builds.baseline, 0, 0)
			candidate := nightsOfBuilds(t, builds.candidate, len(builds.candidate), speed)
			got := clitest.ExitCodeOn(t, candidate, slices.Concat([]string{"compare", "--baseline", baseline, "--fail-on-inconclusive"}, threshold)...)
			if got != want {
				t.Errorf("--baseline with the builds %v and the speed %v: exit code %d, want %d", builds, speed, got, want)
			}
		}
		for _, builds := range []string{"aaaaaaaaaaa", "aaaaaaaabbb", "aaaabbbbbbc"} {
			got := clitest.ExitCodeOn(t, nightsOfBuilds(t, builds, 3, speed), slices.Concat([]string{"history"}, threshold)...)
			if got != want {
				t.Errorf("history with the builds %s and the speed %v: exit code %d, want %d", builds, speed, got, want)
			}
		}
	}
}
