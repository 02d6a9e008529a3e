package deck

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestOnlyAnInvalidResultIsRedInADeck(t *testing.T) {
	const invalid, cold, unlike = "Invalid result.", "Still warming up.", "Not like for like."
	newSlide := func(warnings ...string) *deckSlide {
		f := chart.Figure{Title: "Results", Table: [][]string{{"", "etcd"}, {"locks", "1"}}, Warnings: warnings, Cautions: []string{cold, unlike}}
		f.Wordings = map[string]string{invalid: invalid, cold: cold, unlike: unlike}
		return &deckSlide{figure: f}
	}
	deck := []*deckSlide{newSlide(invalid, cold), newSlide(unlike, cold), newSlide(unlike), {name: methodName}}
	layOut(deck)
	for i, want := range []struct{ red, other string }{{invalid, cold}, {other: unlike + " " + cold}, {other: unlike}, {}} {
		var svg bytes.Buffer
		err := deck[i].pages[0].Render(&svg, chart.SVG, chart.SlidePreset)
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
		for range 1 + random.IntN(6) {
			f := chart.Figure{Title: "Results", Table: [][]string{{"", "etcd"}, {"locks", "1"}}}
			f.SlideFooter = slices.DeleteFunc(slices.Clone(notes), func(string) bool { return random.IntN(4) > 0 })
			for _, note := range f.SlideFooter {
				uses[note]++
			}
			deck = append(deck, &deckSlide{figure: f})
		}
		deck = append(deck, &deckSlide{name: methodName})
		layOut(deck)
		var texts []string
		for _, s := range deck {
			var svg bytes.Buffer
			err := s.pages[0].Render(&svg, chart.SVG, chart.SlidePreset)
			if err != nil || len(s.pages) != 1 {
				t.Fatalf("seed %d: a slide has %d pages: %v", seed, len(s.pages), err)
			}
			texts = append(texts, strings.Join(slidetest.Check(t, fmt.Sprint("seed ", seed), svg.Bytes()), " "))
		}
		method := texts[len(texts)-1]
		omitted := 0
		for note, slides := range uses {
			said := strings.Count(strings.Join(texts, " "), note)
			if said == 0 {
				omitted++
			}
			if said > 1 || said == 1 && slides > 1 && !strings.Contains(method, note) {
				t.Errorf("seed %d: %q of %d slides is said %d times in %q", seed, note, slides, said, texts)
			}
		}
		if (omitted > 0) != strings.Contains(method, fmt.Sprintf("has %d more note", omitted)) {
			t.Errorf("seed %d: %d notes are omitted, and the method is %q", seed, omitted, method)
		}
	}
}
