package answers_test

import (
	"encoding/json"
	"fmt"
	stdhtml "html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func reviewOf(t *testing.T, archive string, selected ...string) *jsondoc.Review {
	t.Helper()
	var document struct{ Review *jsondoc.Review }
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, archive, slices.Concat([]string{"report", "--json"}, selected)...), &document))
	if document.Review == nil {
		t.Fatalf("the report of %q has no review", selected)
	}
	return document.Review
}

// cellsOf returns the texts of a review's rows, by their group and name.
func cellsOf(r *jsondoc.Review) map[string]string {
	rows := map[string]string{}
	for _, row := range r.Rows {
		var texts []string
		for _, cell := range row.Cells {
			texts = append(texts, cell.Text)
		}
		rows[row.Group+": "+row.Name] = strings.Join(texts, " | ")
	}
	return rows
}

// expectOneScreen checks an answer at the usual width of a terminal.
func expectOneScreen(t *testing.T, answer string) {
	t.Helper()
	if strings.Count(answer, "\n") > 30 {
		t.Errorf("the answer has more than 30 lines:\n%s", answer)
	}
}

func TestAReportBeginsWithOneTable(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	stores := map[string]clitest.StoreModel{
		"alpha": {Workers: 6, Read: 12 * ms, Write: map[int]time.Duration{1: 8 * ms, 3: 12 * ms}, Shared: 0.75, Crash: time.Second, Silence: time.Second},
		"beta":  {Workers: 6, Read: 4 * ms, Write: map[int]time.Duration{1: 4 * ms, 3: 6 * ms}, Shared: 1, Crash: time.Second, Silence: 8 * time.Second},
	}
	archive := clitest.RunModelledSuite(t, "compare-stores", stores, "--threads", "8").Archive
	compared := reviewOf(t, archive)
	clitest.RunModelledSuite(t, "sizing", stores, "--archive", archive, "--nodes", "3", "--duration", "10s",
		"--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100ms")
	sized := reviewOf(t, archive, "2")
	whole := reviewOf(t, archive)
	if !strings.Contains(compared.Command, "sizing") || !strings.Contains(sized.Command, "compare-stores") || whole.Command != "" || len(whole.Columns) != 2 {
		t.Errorf("the commands are %q, %q and %q, and the columns %v", compared.Command, sized.Command, whole.Command, whole.Columns)
	}
	cells := cellsOf(whole)
	for id, part := range map[string]*jsondoc.Review{"1": compared, "2": sized} {
		for name, texts := range cellsOf(part) {
			if cells[name] != texts {
				t.Errorf("%s is %q, and %q in the review of experiment %s", name, cells[name], texts, id)
			}
		}
		own := clitest.ScreenOf(t, archive, "report", id)
		expectOneScreen(t, own)
		first := part.Rows[0]
		if id == "2" {
			first = part.Rows[1]
		}
		clitest.ExpectMentions(t, own, first.Cells[0].Text, first.Cells[1].Text)
	}
	for _, row := range whole.Rows {
		ahead := slices.IndexFunc(row.Cells, func(c jsondoc.ReviewCell) bool { return c.Best })
		want, ranked := map[string]int{"What if the leader crashes?: store accepts writes after": -1, "What if the leader's process freezes?: store accepts writes after": 0}[row.Group+": "+row.Name]
		if ranked && ahead != want || strings.HasPrefix(row.Name, "writes/s") && ahead != 1 {
			t.Errorf("%s marks column %d: %+v", row.Name, ahead, row.Cells)
		}
	}

	dir := filepath.Join(t.TempDir(), "review")
	clitest.ArchiveOutput(t, archive, "report", "-o", dir)
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join(dir, name))
		testenv.Must(t, err)
		return strings.ReplaceAll(stdhtml.UnescapeString(string(content)), `\<`, "<")
	}
	markdown := read("report.md")
	html, _, isFolded := strings.Cut(read("index.html"), `<details id="appendix">`)
	prose := regexp.MustCompile(`(?m)^(\||!\[).*$`).ReplaceAllString(markdown, "")
	if !isFolded || len(strings.Fields(prose)) > 500 {
		t.Errorf("the page before its appendix is:\n%s", markdown)
	}
	for _, view := range []string{clitest.ScreenOf(t, archive, "report"), markdown, html, read("slides/review.svg")} {
		for _, row := range whole.Rows[:2] {
			clitest.ExpectMentions(t, view, row.Name, row.Cells[0].Text, row.Cells[1].Text, row.Cells[1].Lead)
		}
		clitest.ExpectMentions(t, view, "store accepts writes after")
	}
	for _, view := range []string{markdown, html} {
		clitest.ExpectMentions(t, view, "headroom")
	}

	clitest.ArchiveOutput(t, archive, "archive", "prune", "experiment:1,2")
	pruned := cellsOf(reviewOf(t, archive))
	if fmt.Sprint(pruned) != fmt.Sprint(cells) {
		t.Errorf("the prune changed the cells from\n%q\nto\n%q", cells, pruned)
	}
}

func TestAReviewNeverMixesVersions(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	model := clitest.StoreModel{Workers: 6, Read: 4 * ms, Write: map[int]time.Duration{3: 6 * ms}, Crash: time.Second, Silence: time.Second}
	archive := clitest.RunModelledSuite(t, "sizing", map[string]clitest.StoreModel{"alpha": model}, "--nodes", "3", "--duration", "10s",
		"--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100ms").Archive
	file := filepath.Join(t.TempDir(), "week.csv")
	testenv.Must(t, os.WriteFile(file, []byte(inventedWeek{"99", 1, 1}.csv(1)), 0o600))
	clitest.ArchiveOutput(t, archive, "import", file)
	r := reviewOf(t, archive, "1,2")
	if len(r.Columns) != 3 || r.Columns[0].Name != "alpha" || r.Columns[1].Version != "99" {
		t.Fatalf("the columns are %v", r.Columns)
	}
	for _, row := range r.Rows {
		if row.Group != "Features" && (row.Cells[0].State == scorecard.Measured) == (row.Cells[1].State == scorecard.Measured) {
			t.Errorf("%s has the cells %+v", row.Name, row.Cells)
		}
	}
}
