package deck

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// drawDraft writes the draft of some slides, reads it, and returns the pages of each slide by its name.
func drawDraft(t *testing.T, d *Drawing, deck []*deckSlide) map[string][]chart.Figure {
	t.Helper()
	divideSmallPrint(deck)
	draft := d.writeDraft(deck, Asked{})
	review, err := reviewfile.Parse([]byte(draft.text()))
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string][]chart.Figure{}
	for _, s := range review.Sections {
		pages[s.Name] = d.figureOf(s, draft.charts, storeColours{}).Pictures()
	}
	return pages
}

func drawingWithoutRuns() *Drawing {
	return &Drawing{compared: &concluded.Comparison{Comparison: &comparison.Comparison{}}}
}

func TestOnlyAnInvalidResultIsRedInADeck(t *testing.T) {
	const invalid, cold, unlike = "Invalid result.", "Still warming up.", "Not like for like."
	newSlide := func(name string, warnings ...string) *deckSlide {
		f := chart.Figure{Title: "Results", Table: [][]string{{"", "etcd"}, {"locks", "1"}}, Warnings: warnings, Cautions: []string{cold, unlike}}
		f.Wordings = map[string]string{invalid: invalid, cold: cold, unlike: unlike}
		return &deckSlide{name: name, figure: f}
	}
	deck := []*deckSlide{newSlide("a", invalid, cold), newSlide("b", unlike, cold), newSlide("c", unlike), {name: methodName}}
	pages := drawDraft(t, drawingWithoutRuns(), deck)
	for i, want := range []struct{ red, other string }{{invalid, cold}, {other: unlike + " " + cold}, {other: unlike}, {}} {
		var svg bytes.Buffer
		err := pages[deck[i].name][0].Render(&svg, chart.SVG, chart.SlidePreset)
		if err != nil {
			t.Fatal(err)
		}
		var red, other string
		for _, text := range slidetest.Texts(t, "slide", svg.Bytes()) {
			switch {
			case !slices.ContainsFunc([]string{invalid, cold, unlike}, func(sentence string) bool { return strings.Contains(text.Text, sentence) }):
			case text.Y < 150: // the red line follows the title
				red += text.Text
			default:
				other += text.Text
			}
		}
		if red != want.red || other != want.other {
			t.Errorf("slide %d has %q in red and %q below, want %+v", i+1, red, other, want)
		}
	}
}

func TestLawADeckSaysEachNoteOnce(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		var notes []string
		for i := range 1 + random.IntN(30) {
			notes = append(notes, fmt.Sprintf("Note n%d%s.", i, strings.Repeat(" is long", 1+random.IntN(15))))
		}
		var deck []*deckSlide
		uses := map[string]int{}
		for i := range 1 + random.IntN(6) {
			f := chart.Figure{Title: "Results", Table: [][]string{{"", "etcd"}, {"locks", "1"}}}
			f.SlideFooter = moreslices.Filter(notes, func(string) bool { return random.IntN(4) <= 0 })
			for _, note := range f.SlideFooter {
				uses[note]++
			}
			deck = append(deck, &deckSlide{name: fmt.Sprint("slide", i), figure: f})
		}
		deck = append(deck, &deckSlide{name: methodName})
		pages := drawDraft(t, drawingWithoutRuns(), deck)
		texts := make([]string, len(deck))
		for i, s := range deck {
			if s.name != methodName && len(pages[s.name]) != 1 {
				t.Fatalf("seed %d: %s has %d pages", seed, s.name, len(pages[s.name]))
			}
			for _, page := range pages[s.name] {
				var svg bytes.Buffer
				err := page.Render(&svg, chart.SVG, chart.SlidePreset)
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				texts[i] += " " + strings.Join(slidetest.Check(t, fmt.Sprint("seed ", seed), svg.Bytes()), " ")
			}
		}
		method := texts[len(texts)-1]
		for note, slides := range uses {
			said := strings.Count(strings.Join(texts, " "), note)
			if said != 1 || slides > 1 && !strings.Contains(method, note) {
				t.Errorf("seed %d: %q of %d slides is said %d times in %q", seed, note, slides, said, texts)
			}
		}
	}
}

func TestADraftNeitherMentionsNorLinks(t *testing.T) {
	code := regexp.MustCompile("`[^`]*`")
	for _, name := range []string{"@octocat", "#4321", "https://example.com", ":smile:"} {
		text := "fix " + name
		f := chart.Figure{Title: text, Subtitle: text, Warnings: []string{text}, Table: [][]string{{"", text}, {text, text}}}
		draft := drawingWithoutRuns().writeDraft([]*deckSlide{{name: decisionName, figure: f}}, Asked{})
		markdown := draft.text()
		if strings.Count(markdown, name) != 6 || strings.Contains(code.ReplaceAllString(markdown, ""), name) {
			t.Errorf("the draft has %s outside code:\n%s", name, markdown)
		}
	}
}

func TestADraftShowsNamesLiterally(t *testing.T) {
	for _, name := range append(lawtest.AnyNames(1, 40), "my_caf\xe9", "<b>x</b>", "```<img src=x>`", "a|b") {
		// Commands are meant to become code.
		name = strings.Join(strings.Fields(format.Plain("a "+strings.ReplaceAll(name, "benchctl", "")+" z")), " ")
		f := chart.Figure{Title: name, Table: [][]string{{"", name}, {"row", name}}}
		draft := drawingWithoutRuns().writeDraft([]*deckSlide{{name: decisionName, figure: f}}, Asked{})
		review, err := reviewfile.Parse([]byte(draft.text()))
		if err != nil {
			t.Fatalf("%q: %v", name, err)
		}
		s := review.Sections[0]
		for _, text := range []slide.Text{s.Heading, s.Rows.Table.Columns[0].Label, s.Rows.Table.Rows[0].Cells[0].Text} {
			if text.String() != name {
				t.Errorf("%q became %q in\n%s", name, text, draft.text())
			}
		}
	}
}
