package answers_test

import (
	"bytes"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/russross/blackfriday/v2"
	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	answerSections = regexp.MustCompile(`(?s)<section[^>]* class="answer.*?</section>`)
	tableCell      = regexp.MustCompile(`(?s)<t[hd](?: [^>]*)?>(.*?)</t[hd]>`)
	archiveFlag    = regexp.MustCompile(` --archive [\w/.-]*\w`)
)

// plainWords removes the markup of a page, and what only a terminal or only a page adds to a sentence.
func plainWords(markup string) string {
	text := html.UnescapeString(clitest.Tags.ReplaceAllString(strings.ReplaceAll(markup, "<br>", " "), ""))
	text = archiveFlag.ReplaceAllString(strings.ReplaceAll(text, "`", ""), "")
	return strings.Join(strings.Fields(text), " ")
}

// filledCells returns the headings and cells of all tables, in their order.
func filledCells(markup string) (cells []string) {
	for _, cell := range tableCell.FindAllStringSubmatch(markup, -1) {
		cells = append(cells, plainWords(cell[1]))
	}
	return slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })
}

// servedArchive compares the pages of an archive with its commands.
type servedArchive struct{ file, address string }

// disagreement says how a page differs from its command, or returns "". It also returns the number of cells that it compared.
func (s servedArchive) disagreement(t *testing.T, path string, command ...string) (problem string, cells int) {
	output := func(more ...string) (string, int) {
		var stdout, stderr bytes.Buffer
		args := slices.Concat(command, more, []string{"--archive", s.file})
		code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
		return stdout.String(), code
	}
	text, code := output()
	answer := strings.Join(answerSections.FindAllString(clitest.FetchPage(t, s.address+path), -1), "")
	if text == "" && code != cmdenv.ExitDone {
		if answer != "" {
			problem = fmt.Sprintf("%q exits with %d, but /%s answers %.300s", command, code, path, plainWords(answer))
		}
		return problem, 0
	}
	first, _, _ := strings.Cut(text, "\n")
	first = plainWords(html.EscapeString(strings.TrimPrefix(first, "! ")))
	if !strings.HasPrefix(plainWords(answer), first) && !strings.HasPrefix(first, plainWords(headingOf(htmlHeading, answer))+" ") {
		return fmt.Sprintf("%q begins with %q, and /%s with %.300q", command, first, path, plainWords(answer)), 0
	}
	markdown, _ := output("--format", "markdown")
	renderer := blackfriday.WithRenderer(blackfriday.NewHTMLRenderer(blackfriday.HTMLRendererParameters{}))
	want := filledCells(string(blackfriday.Run([]byte(markdown), renderer, blackfriday.WithExtensions(blackfriday.Tables|blackfriday.FencedCode))))
	if got := filledCells(answer); !slices.Equal(got, want) {
		problem = fmt.Sprintf("%q has the cells\n%q\nand /%s\n%q", command, want, path, got)
	}
	return problem, len(want)
}

// drawQuestion returns the path of an experiment, a pair or a history, and its command.
func drawQuestion(r *rapid.T, experiments int) (path string, command []string) {
	one := rapid.IntRange(1, experiments-1).Draw(r, "experiment")
	later := rapid.IntRange(one+1, min(one+3, experiments)).Draw(r, "later experiment")
	switch rapid.SampledFrom([]string{"report", "compare", "history"}).Draw(r, "command") {
	case "report":
		path, command = fmt.Sprintf("experiments/%d?", later), []string{"report", fmt.Sprint(later)}
	case "compare":
		return fmt.Sprintf("experiments?compare=yes&experiment=%d&experiment=%d", later, one), []string{"compare", fmt.Sprint(one), fmt.Sprint(later)}
	case "history":
		selected := fmt.Sprintf("experiment:%d..%d", one, experiments)
		path, command = "charts/history?select="+url.QueryEscape(selected), []string{"history", selected}
	}
	if rapid.Bool().Draw(r, "notes") {
		return path + "&notes=yes", append(command, "--notes")
	}
	return path, command
}

func TestLawAPageHasTheAnswerOfItsCommand(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for _, name := range []string{"invented-weeks", "notebook", "tryouts"} {
		t.Run(name, func(t *testing.T) {
			file := clitest.UnpackArchive(t, "archives/"+name+".db.gz")
			s := servedArchive{file, clitest.Served(t, file)}
			experiments := len(clitest.QueryRows(t, file, "select id from experiments"))
			compared := 0
			lawtest.Check(t, 12, func(r *rapid.T) {
				path, command := drawQuestion(r, experiments)
				problem, cells := s.disagreement(t, path, command...)
				compared += cells
				if problem != "" {
					r.Fatal(problem)
				}
			})
			if compared < 100 {
				t.Errorf("only %d cells were compared", compared)
			}
			if problem, _ := s.disagreement(t, "experiments/1", "report", "2"); problem == "" {
				t.Error("the page of one experiment passes for the report of another")
			}
		})
	}
}
