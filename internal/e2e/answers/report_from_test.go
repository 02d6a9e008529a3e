package answers_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"image"
	"image/jpeg"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/outputfile"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// drafted is the directory of a review, with its archive.
type drafted struct {
	t            *testing.T
	dir, archive string
}

func draftOf(t *testing.T, archive string, args ...string) drafted {
	t.Helper()
	d := drafted{t: t, dir: t.TempDir(), archive: archive}
	clitest.ExitCodeOn(t, archive, slices.Concat([]string{"report", "-o", d.dir}, args)...) // a verdict sets the exit code
	return d
}

func smallDraft(t *testing.T) drafted {
	t.Helper()
	return draftOf(t, clitest.UnpackArchive(t, "archives/before-after.db.gz"), "4")
}

func (d drafted) path(name string) string { return filepath.Join(d.dir, name) }

func (d drafted) read(name string) string {
	d.t.Helper()
	content, err := os.ReadFile(d.path(name))
	testenv.Must(d.t, err)
	return string(content)
}

func (d drafted) write(name, content string) {
	d.t.Helper()
	testenv.Must(d.t, os.WriteFile(d.path(name), []byte(content), 0o644))
}

func (d drafted) redraw(want int) string {
	d.t.Helper()
	return clitest.ExpectExit(d.t, want, d.archive, "report", "--from", d.path("report.md"))
}

// files returns the content of each file, apart from the manifests.
func (d drafted) files() map[string]string {
	d.t.Helper()
	all := map[string]string{}
	testenv.Must(d.t, fs.WalkDir(os.DirFS(d.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && entry.Name() != outputfile.Manifest {
			all[name] = d.read(name)
		}
		return err
	}))
	return all
}

func (d drafted) expectFiles(want map[string]string) {
	d.t.Helper()
	got := d.files()
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if got[name] != want[name] {
			d.t.Errorf("%s has changed", name)
		}
	}
}

// slideText returns the texts of all pages of a slide.
func (d drafted) slideText(name string) (texts []slidetest.Text) {
	d.t.Helper()
	for page := 1; ; page++ {
		file := fmt.Sprintf("slides/%s-part%d.svg", name, page)
		if page == 1 {
			file = "slides/" + name + ".svg"
		} else if _, err := os.Stat(d.path(file)); err != nil {
			return texts
		}
		texts = append(texts, slidetest.Texts(d.t, file, []byte(d.read(file)))...)
	}
}

func joinTexts(texts []slidetest.Text) string {
	var lines []string
	for _, text := range texts {
		lines = append(lines, text.Text)
	}
	return strings.Join(lines, " ")
}

var tableOrComment = regexp.MustCompile(`(?m)^\|.*$|<!--.*?-->`)

func TestLawAnUneditedReviewRoundTrips(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct{ archive, args string }{
		"five experiments": {"notebook", "1,2,3,4,6"},
		"renamed":          {"notebook", "3 --name etcd=Today --title Ours --require p99<1ms --metric p50"},
		"over time":        {"invented-weeks", ""},
		"a missed target":  {"tryouts", "2,4"},
		"a sizing":         {"sizing-1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := draftOf(t, clitest.UnpackArchive(t, "archives/"+c.archive+".db.gz"), strings.Fields(c.args)...)
			if words := len(strings.Fields(tableOrComment.ReplaceAllString(d.read("report.md"), ""))); words > 500 {
				t.Errorf("the draft has %d words outside its tables", words)
			}
			before := d.files()
			testenv.Must(t, os.RemoveAll(d.path("slides")))
			testenv.Must(t, os.Remove(d.path("slides.pdf")))
			testenv.Must(t, os.Remove(d.path("index.html")))
			d.redraw(0)
			d.expectFiles(before)
		})
	}
}

func TestLawNoEditOfTheWordsChangesAChart(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	d := draftOf(t, clitest.UnpackArchive(t, "archives/tryouts.db.gz"), "4") // an invalid result
	clitest.ExpectExit(t, 0, d.archive, "plot", "throughput", "4", "threads:32", "-o", d.path("added.svg"))
	d.write("report.md", "## A\n\n![](added.svg)\n")
	d.redraw(0)
	bare := d.slideText("added")[1:]
	isRed := func(text slidetest.Text) bool { return text.Fill == "#c01818" }
	if !slices.ContainsFunc(bare, isRed) {
		t.Fatalf("the chart has no red line: %q", joinTexts(bare))
	}
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 0))
		words := func(maxWords int) string {
			return "w" + strings.Repeat(" **w** `w` w", random.IntN(maxWords))
		}
		d.write("report.md", fmt.Sprintf("## %s\n\n%s\n\n![%s](added.svg)\n\n%s\n", words(5), words(20), words(2), words(20)))
		d.redraw(0)
		edited := d.slideText("added")
		for _, want := range bare {
			if !slices.ContainsFunc(edited, func(got slidetest.Text) bool { return got.Text == want.Text && got.Fill == want.Fill }) {
				t.Errorf("seed %d: the slide has lost %q", seed, want.Text)
			}
		}
	}
}

func TestAnAuthorRewordsDeletesAndAddsSections(t *testing.T) {
	t.Parallel()
	d := smallDraft(t)
	var photo bytes.Buffer
	testenv.Must(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 40, 30)), nil))
	d.write("board.jpg", photo.String())
	draft := d.read("report.md")
	origin := draft[strings.LastIndex(draft, "<!--"):]
	var rows string
	for i := range 25 {
		rows += fmt.Sprintf("| row%d. | 1 |\n", i)
	}
	d.write("report.md", "## Use <b>etcd</b> ★\n\n| | etcd |\n| - | - |\n"+rows+"\n## Board\n\n![](board.jpg)\n\n## Notes\n\nOnly here.\n\n## Late\n\n"+origin)

	clitest.ExpectMentions(t, clitest.ExpectExit(t, 0, d.archive, "report", "--from", d.dir), "1 section")
	slides, err := fs.Glob(os.DirFS(d.dir), "slides/*.png")
	testenv.Must(t, err)
	want := []string{"slides/board.png", "slides/use-b-etcd-b-part2.png", "slides/use-b-etcd-b.png"}
	if !slices.Equal(slides, want) {
		t.Errorf("the slides are %q, want %q", slides, want)
	}
	table := joinTexts(d.slideText("use-b-etcd-b"))
	for i := range 25 {
		if strings.Count(table, fmt.Sprintf("row%d.", i)) != 1 {
			t.Errorf("row %d is not drawn once in %q", i, table)
		}
	}
	clitest.ExpectMentions(t, d.read("index.html"), "<h1>Use &lt;b&gt;etcd&lt;/b&gt; ★</h1>", "Only here.", `src="data:image/jpeg`, `id="appendix"`)
}

func TestAReviewIsRedrawnWithoutItsArchive(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	d := smallDraft(t)
	clitest.ExpectExit(t, 0, d.archive, "plot", "latency", "4", "-o", d.path("added.svg"))
	d.write("report.md", "## Ours\n\n![](added.svg)\n\n"+d.read("report.md"))
	d.redraw(0)

	var stderr bytes.Buffer
	absent := func(string) string { return d.path("absent.db") }
	env := cmdenv.Environment{Args: []string{"report", "--from", d.path("report.md")}, Stdout: &stderr, Stderr: &stderr, Getenv: absent}
	if code := cli.Run(t.Context(), env); code != 0 {
		t.Fatalf("exit code %d:\n%s", code, &stderr)
	}
	clitest.ExpectMentions(t, d.read("slides/added.svg"), "Ours", "<image ")
	if page := d.read("index.html"); strings.Contains(page, `id="appendix"`) || !strings.Contains(page, "lacks its appendix") {
		t.Error("the page does not say that it lacks its appendix")
	}

	clitest.ExpectExit(t, 0, d.archive, "plot", "latency", "5", "-o", d.path("added.svg")) // its PNG now shows other runs
	d.archive = clitest.UnpackArchive(t, "archives/invented-nights.db.gz")
	clitest.ExpectMentions(t, d.redraw(2), "line 3", "added.png")
}

func TestLaterRunsChangeNoAppendix(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, selection := range []string{"", "last:2", "store:etcd"} {
		d := draftOf(t, clitest.UnpackArchive(t, "archives/before-after.db.gz"), strings.Fields(selection)...)
		before := d.files()
		clitest.ExpectExit(t, 0, d.archive, "archive", "merge", clitest.UnpackArchive(t, "archives/tryouts.db.gz"))
		d.redraw(0)
		d.expectFiles(before)
	}
}

func TestAnEditedReviewIsLeftAlone(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	d := smallDraft(t)
	d.write("report.md", "## Ours\n\n"+d.read("report.md"))
	for _, dir := range []string{"", "slides", "charts"} { // as in a clone that ignores them
		testenv.Must(t, os.Remove(filepath.Join(d.dir, dir, outputfile.Manifest)))
	}
	before := d.files()
	clitest.ExpectMentions(t, clitest.ExpectExit(t, 0, d.archive, "report", "5", "-o", d.dir), d.path("draft"))
	d.write("draft/report.md", "## Mine too\n")
	clitest.ExpectMentions(t, clitest.ExpectExit(t, 0, d.archive, "report", "5", "-o", d.dir), d.path("draft-2"))
	d.expectFiles(before)
	for name := range d.files() {
		if before[name] == "" && !strings.HasPrefix(name, "draft") {
			t.Errorf("%s is new", name)
		}
	}
}

func TestAReviewRejectsTheChartsOfAnotherDraft(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	d := smallDraft(t)
	earlier := "## Ours\n\n" + d.read("report.md")
	d.write("report.md", earlier)
	clitest.ExpectExit(t, 0, d.archive, "report", "5", "-o", d.dir)
	later := d.read("draft/report.md")
	charts, err := fs.Glob(os.DirFS(d.path("draft")), "charts/*.svg")
	testenv.Must(t, err)

	d.write("report.md", earlier+"\n## Pasted\n\n![](draft/"+charts[0]+")\n")
	clitest.ExpectMentions(t, d.redraw(2), "draft/"+charts[0], "same draft")
	d.write("report.md", later)
	clitest.ExpectMentions(t, d.redraw(2), "same draft")
	for _, name := range charts {
		d.write(name, d.read("draft/"+name))
	}
	d.redraw(0)
}

func TestAReviewThatCannotBeDrawnChangesNoFile(t *testing.T) {
	t.Parallel()
	d := drafted{t: t, dir: t.TempDir(), archive: clitest.UnpackArchive(t, "archives/invented-nights.db.gz")}
	outside := drafted{t: t, dir: t.TempDir()}
	var photo bytes.Buffer
	testenv.Must(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 4, 3)), nil))
	outside.write("photo.jpg", photo.String())
	testenv.Must(t, os.Symlink(outside.path("photo.jpg"), d.path("link.jpg")))
	d.write("foreign.svg", `<svg xmlns="http://www.w3.org/2000/svg"/>`)
	for _, file := range []string{"absent.png", "link.jpg", "foreign.svg", "."} {
		d.write("report.md", "## A\n\n![]("+file+")\n")
		clitest.ExpectMentions(t, d.redraw(2), "report.md", "line 3")
	}
	if files := d.files(); len(files) != 2 {
		t.Errorf("the directory has %d files", len(files))
	}
}

func TestPandocMakesEditableSlides(t *testing.T) {
	pandoc := testenv.NeedProgram(t, testenv.Pandoc, "pandoc")
	testenv.NeedProgram(t, testenv.Pandoc, "rsvg-convert")
	t.Parallel()
	d := draftOf(t, clitest.UnpackArchive(t, "archives/notebook.db.gz"), "3,6", "--title", "Ours")
	convert := exec.CommandContext(t.Context(), pandoc, "report.md", "--slide-level", "2", "-o", "review.pptx")
	convert.Dir = d.dir
	if out, err := convert.CombinedOutput(); err != nil || len(out) > 0 {
		t.Fatalf("pandoc: %v\n%s", err, out)
	}
	deck, err := zip.OpenReader(d.path("review.pptx"))
	testenv.Must(t, err)
	defer deck.Close()
	names, err := fs.Glob(deck, "ppt/slides/*.xml")
	testenv.Must(t, err)
	var all string
	for _, name := range names {
		content, err := fs.ReadFile(deck, name)
		testenv.Must(t, err)
		all += string(content)
	}
	text := d.read("report.md")
	if strings.Count(all, "<p:pic>") != strings.Count(text, "![](") || strings.Count(all, "<a:tbl>") != strings.Count(text, "\n| --- ") {
		t.Errorf("the deck has %d pictures and %d tables", strings.Count(all, "<p:pic>"), strings.Count(all, "<a:tbl>"))
	}
	clitest.ExpectMentions(t, all, "<a:t>Ours", "<a:t>etcd")
}
