package usage_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// readmeArchive has the README's comparison.
const readmeArchive = "archives/create-set-delete.db.gz"

// quotedOutput matches a page's excerpt of the program's output.
var quotedOutput = regexp.MustCompile("(?s)```text\n(.*?)```")

func TestTheGuideShowsTheFirstSlide(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	clitest.ArchiveOutput(t, clitest.UnpackArchive(t, clitest.ManualArchive), "report", "-o", dir)
	expectFreshImage(t, filepath.Join(dir, "slides", "review.svg"), clitest.FirstSlideImage)
}

// An excerpt marks each omission with "…".
func TestPagesQuoteTheirArchives(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	collapse := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, c := range []struct {
		page             string
		excerpt          int
		archive, command string
	}{
		{"../../README.md", 0, readmeArchive, "report 1"},
		{"start.md", 0, clitest.ManualArchive, "report 1"},
		{"history.md", 0, "archives/both-suites-4-repeated.db.gz", "history workload:put-then-get"},
		{"sizing.md", 0, clitest.ManualArchive, "report 2"},
		{"sizing.md", 1, clitest.ManualArchive, "report 2"},
		{"trust.md", 0, "archives/fsync-matrix.db.gz", "report last"},
		{"hardware.md", 0, "archives/fsync-matrix.db.gz", "report last"},
	} {
		t.Run(c.page, func(t *testing.T) {
			printed := clitest.ScreenOf(t, clitest.UnpackArchive(t, c.archive), strings.Fields(c.command)...)
			excerpts := quotedOutput.FindAllStringSubmatch(clitest.DocPage(t, "guides/"+c.page), -1)
			if len(excerpts) <= c.excerpt {
				t.Fatal("the page quotes no output")
			}
			for part := range strings.SplitSeq(excerpts[c.excerpt][1], "…") {
				if !strings.Contains(collapse(printed), collapse(part)) {
					t.Errorf("the page quotes\n%s\nand the output is\n%s", part, printed)
				}
			}
		})
	}
}

func TestAReportAndPlotDrawTheSameSlide(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/compare-stores-2.db.gz")
	dir := t.TempDir()
	clitest.ArchiveOutput(t, archive, "report", "-o", dir)
	clitest.ArchiveOutput(t, archive, "plot", "answers", "--brief", "--preset", "slide", "-o", filepath.Join(dir, "plotted.svg"))
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join(dir, name))
		testenv.Must(t, err)
		return string(content)
	}
	description := regexp.MustCompile(`(?s)<desc>.*</desc>`)
	slide := description.FindString(read("slides/stores.svg"))
	plotted := description.FindString(read("plotted.svg"))
	if slide != plotted || !strings.Contains(slide, "Writes per second") {
		t.Errorf("the report has\n%s\nand plot draws\n%s", slide, plotted)
	}
	page := read("index.html")
	for _, want := range []string{"Put to etcd and setData to ZooKeeper", "once its headline is decided", "Caveat:</strong> All nodes shared 2 cores"} {
		if !strings.Contains(page, want) {
			t.Errorf("the report lacks %q", want)
		}
	}
	if regexp.MustCompile(`inconclusive[^<]*</td><td[^>]*>(ZooKeeper is [\d.]+× as fast|etcd is [\d.]+× lower)`).MatchString(page) {
		t.Error("the report has a second verdict on throughput, or one on reserved memory")
	}
}

func TestThreeRoundsOfAnArchiveGiveLeadsWithoutACaution(t *testing.T) {
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/compare-stores-2.db.gz")
	runs, _ := clitest.QueryRows(t, archive, "select group_concat(id) from runs where repeat < 3")[0][0].(string)
	screen := strings.Join(strings.Fields(clitest.ScreenOf(t, archive, "report", "run:"+runs)), " ")
	clitest.ExpectMentions(t, screen, "Geometric means of 3 runs", "95 % intervals", "ZooKeeper is 1.6× to 1.8×", "shared 2 cores")
	if strings.Contains(screen, "Too few") || strings.Contains(screen, "±") {
		t.Errorf("the leads have intervals, but the screen is:\n%s", screen)
	}
}
