package answers_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	rowOfTarget = regexp.MustCompile(`meets p99 < \d+ ms +(\w+), on \d nodes +(\w+), on`)
	// claimOnTarget matches the subject, the verb and the rest of a sentence on who meets a target.
	claimOnTarget = regexp.MustCompile(`((?:(?:etcd|ZooKeeper)(?: \(\d nodes\))?(?:, | and )?)+|(?:Both|All|No) (?:\d )?\w+) (meet|miss)e?s? (?:p99|it|the target)([^.;\n]*)`)
)

// expectOneVerdict checks each sentence of a text against the stores that meet the target on some cluster.
func expectOneVerdict(t *testing.T, text string, meets map[string]bool) {
	t.Helper()
	claims := claimOnTarget.FindAllStringSubmatch(text, -1)
	if len(claims) == 0 && !strings.Contains(text, "No store is known to meet") {
		t.Errorf("there is no verdict in:\n%s", text)
	}
	for _, claim := range claims {
		subject := claim[1]
		namesStores := strings.Contains(subject, "etcd") || strings.Contains(subject, "ZooKeeper")
		met := claim[2] == "meet" && !strings.HasPrefix(subject, "No ")
		if !met && strings.Contains(claim[0], " nodes") { // another size may meet the target
			continue
		}
		for store, want := range meets {
			if met != want && (!namesStores || strings.Contains(subject, store)) {
				t.Errorf("%q contradicts the table, which has %v", claim[0], meets)
			}
		}
	}
}

func TestLawAReportHasOneVerdictOnATarget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := bothSuites(t)
	random := rand.New(rand.NewPCG(1, 5))
	for _, minimum := range []int{5, 10, 22} { // no store meets the target, one does, and both do
		target := fmt.Sprintf("p99<%dms", minimum+random.IntN(2))
		var meets map[string]bool
		for _, notes := range []string{"--notes=false", "--notes"} {
			var stdout, stderr bytes.Buffer
			args := []string{"report", notes, "--require", target, "--archive", file}
			code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
			row := rowOfTarget.FindStringSubmatch(stdout.String())
			if code != 6 || row == nil {
				t.Fatalf("%s: exit code %d\n%s%s", target, code, &stdout, &stderr)
			}
			meets = map[string]bool{"etcd": row[1] == "yes", "ZooKeeper": row[2] == "yes"}
			expectOneVerdict(t, stdout.String(), meets)
			cause := "in experiment 1 (put-then-get)"
			if !meets["etcd"] && !meets["ZooKeeper"] { // the sizing fails too, and is first in the table
				cause = "in experiment 2 (cache-directory)"
			}
			clitest.ExpectMentions(t, stderr.String(), cause)
		}
		dir := t.TempDir()
		deck := deckOf(t, dir, file, "--require", target)
		var texts []string
		for _, slide := range deck {
			texts = append(texts, slide...)
		}
		expectOneVerdict(t, strings.Join(texts, "\n"), meets)
		expectOneVerdict(t, writtenReview(dir).read(t, "report.md"), meets)
		expectOneVerdict(t, writtenReview(dir).read(t, "index.html"), meets)
	}
}

func TestASizingAnswersOnlyForTheSelectedClusters(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := bothSuites(t)
	for selected, c := range map[string]struct{ has, lacks string }{
		"nodes:5":    {"leader of 5 nodes", "3 nodes"},
		"nodes:3":    {"≥ 2×", "5 nodes"},
		"store:etcd": {"etcd meets", "ZooKeeper"},
	} {
		answer := string(clitest.ArchiveOutput(t, file, "report", "experiment:2", selected, "--notes"))
		if !strings.Contains(answer, c.has) || strings.Contains(answer, c.lacks) {
			t.Errorf("the answer for %s should have %q and not %q:\n%s", selected, c.has, c.lacks, answer)
		}
	}
}

func TestASlideOfLatenciesClaimsOnlyTheirTarget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	deck := deckOf(t, t.TempDir(), bothSuites(t), "2", "nodes:3", "--require", "p99<50ms", "--require", "outage<5s")
	for name, title := range map[string]string{
		"review":   "Only etcd meets the target",
		"target":   "Both clusters meet the latency target",
		"headroom": "meets the latency target",
	} {
		if !slidetest.Contains(deck[name], title) {
			t.Errorf("the slide %s lacks %q: %q", name, title, deck[name])
		}
	}
}

func TestAReportRemovesOnlyWhatThePreviousOneWrote(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := bothSuites(t)
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	clitest.ArchiveOutput(t, file, "plot", "all", "1", "nodes:3", "threads:64", "--preset", "slide", "-o", dir)
	clitest.ArchiveOutput(t, file, "report", "2", "-o", dir)
	clitest.ArchiveOutput(t, file, "plot", "target", "2", "--preset", "slide", "-o", in("slides/mine.svg"))
	edited, err := os.ReadFile(in("slides/target.svg"))
	testenv.Must(t, err)
	edited = append(edited, '\n')
	testenv.Must(t, os.WriteFile(in("slides/target.svg"), edited, 0o600))
	expectFiles := func(want bool, names ...string) {
		t.Helper()
		for _, name := range names {
			_, err := os.Stat(in(name))
			if (err == nil) != want {
				t.Errorf("%s exists: %v", name, !want)
			}
		}
	}
	outdated := []string{"slides/target.png", "slides/headroom.svg", "failover.svg"}
	testenv.Must(t, os.Mkdir(in("slides/stores.png"), 0o700)) // makes the report fail
	deckOf(t, dir, file, "1", "nodes:3", "threads:64")
	expectFiles(true, outdated...)
	testenv.Must(t, os.Remove(in("slides/stores.png")))
	clitest.ArchiveOutput(t, file, "report", "1", "nodes:3", "threads:64", "-o", dir)
	expectFiles(false, outdated...)
	expectFiles(true, "slides/target.svg", "slides/mine.svg", "answers.svg", "slides/stores.png", "slides.pdf")
}
