package page

import (
	"html"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/russross/blackfriday/v2"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
)

// rendered converts Markdown to HTML.
func rendered(markdown string) string {
	return string(blackfriday.Run([]byte(markdown), blackfriday.WithExtensions(blackfriday.NoIntraEmphasis|blackfriday.Tables|blackfriday.FencedCode|blackfriday.Strikethrough),
		blackfriday.WithRenderer(blackfriday.NewHTMLRenderer(blackfriday.HTMLRendererParameters{}))))
}

// documentsOf returns the comparison and the report as HTML. It uses `name` for a store,
// an operation and the report's title.
func documentsOf(t *testing.T, name, command string) map[string]string {
	t.Helper()
	c := comparisontest.Compare(t, []comparisontest.Record{
		{Run: 1, Store: "base", Nodes: 1, Threads: 1, Phase: "mix", Op: name, Ops: 100, Throughput: 4},
		{Run: 2, Store: name, Nodes: 1, Threads: 1, Phase: "mix", Op: name, Ops: 100, Throughput: 5},
	})
	differences, err := difference.Criteria{}.Split(c.Comparison, nil, "base")
	if err != nil {
		t.Fatal(err)
	}
	page, err := New(Review{
		Comparison: c, Differences: differences, Title: name, Command: "benchctl report", Experiments: []record.Experiment{{Command: command}},
		Draw: func(*concluded.Workload, string) ([]Chart, error) { return nil, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{
		"compare":    rendered(viewtest.Printed(t, func(w io.Writer) error { return compose.Printer{}.MarkdownDifferences(w, differences, c) })),
		"index.html": viewtest.Printed(t, page.WriteHTML),
	}
}

func TestNamesAreShownLiterally(t *testing.T) {
	for title, names := range map[string][]string{
		"invalid UTF-8": {"my_caf\xe9", "Get_caf\xe9"},
		"HTML":          {"<b>x</b>"},
		"backquotes":    {"```<img src=x>`", "`x`"},
		"generated":     lawtest.AnyNames(1, 40),
	} {
		t.Run(title, func(t *testing.T) {
			for _, name := range names {
				// The renderer has no escape for $, and newlines and commands are meant to become markup.
				name = strings.TrimSpace(strings.NewReplacer("$", "", "\n", "", "benchctl", "").Replace(name))
				if name == "" {
					continue
				}
				for file, page := range documentsOf(t, name, "") {
					if tag := regexp.MustCompile(`<(img|b|em|del|blockquote)[ >]|<a href="b"`).FindString(page); tag != "" {
						t.Errorf("%s: %q became the markup %s", file, name, tag)
					}
					if !strings.Contains(html.UnescapeString(strings.NewReplacer("<code>", "", "</code>", "").Replace(page)), format.Plain(name)+" 1.2×") {
						t.Errorf("%s does not show %q:\n%s", file, name, page)
					}
				}
			}
		})
	}
}

func TestNamesNeitherMentionNorLink(t *testing.T) {
	code := regexp.MustCompile(`(?s)<code.*?</code>`)
	for _, name := range []string{"@octocat", "#4321", "https://example.com", ":smile:"} {
		page := documentsOf(t, "fix "+name, "")["compare"]
		if !strings.Contains(page, name) || strings.Contains(code.ReplaceAllString(page, ""), name) {
			t.Errorf("the Markdown has %s outside code:\n%s", name, page)
		}
	}
}

func TestCommandsKeepTheirArguments(t *testing.T) {
	const label = "note=one\ntwo\t\x1b caf\xe9 ``` <b>"
	documents := documentsOf(t, "other", "printf %s '"+label+"'") // as earlier releases archived it
	command := html.UnescapeString(regexp.MustCompile(`printf %s [^<]*`).FindString(documents["index.html"]))
	if out, err := exec.Command("sh", "-c", command).Output(); err != nil || string(out) != label {
		t.Errorf("the command %q passes %q: %v", command, out, err)
	}
}
