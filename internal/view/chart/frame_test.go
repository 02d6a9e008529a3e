package chart

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// framedFigure is a figure with random texts, and the names that stand in them.
type framedFigure struct {
	Figure
	marked        []string // in every picture
	subtitleMarks []string
	wording       []string // in the words
}

func randomTrellis(random *rand.Rand) (Figure, []string) {
	f := storesFigure(2)
	t := Trellis{Subtitle: "<shows>.", Shows: "<shows>.", Rows: []string{"1 node", "3 nodes"}, Columns: []string{"1 thread", "8 threads"}}
	panel := f.Panels[0]
	panel.X = &Axis{Places: []float64{1}}
	f.Panels = nil
	for _, panel.Row = range t.Rows {
		for _, panel.Column = range t.Columns {
			f.Panels = append(f.Panels, panel)
		}
	}
	var key []string
	for _, letter := range []string{"", "A", "B"}[random.IntN(3):] {
		key = append(key, "<key"+letter+">")
		t.Key = append(t.Key, Footnote{letter, key[len(key)-1] + strings.Repeat(" changed", random.IntN(12))})
	}
	f.Trellises = []Trellis{t}
	return f, key
}

// randomFramed puts texts around each kind of drawing in turn.
func randomFramed(seed uint64) (f framedFigure) {
	random := rand.New(rand.NewPCG(seed, 2))
	switch seed % 4 {
	case 0:
		f.Figure = storesFigure(1 + random.IntN(8))
	case 1:
		f.Figure = numberedBars(1+random.IntN(2), 1+random.IntN(4), 2)
	case 2:
		f.Table = [][]string{{"", "etcd", "ZooKeeper"}, {"Speed"}, {"writes/s", "1", "2"}}
	case 3:
		f.Figure, f.marked = randomTrellis(random)
		f.subtitleMarks = []string{"<shows>"}
	}
	texts := func(names *[]string, kind string, maxCount, maxWords int) (all []string) {
		for i := range random.IntN(maxCount + 1) {
			name := fmt.Sprintf("<%s%d>", kind, i)
			*names = append(*names, name)
			all = append(all, name+strings.Repeat(" word", random.IntN(maxWords))+".")
		}
		return all
	}
	f.Title = "<title>"
	f.wording = []string{"<title>", "<subtitle>"}
	f.SubtitleMarks = texts(&f.subtitleMarks, "emulated", 2, 4)
	f.Subtitle = strings.Join(append([]string{"<subtitle>."}, f.SubtitleMarks...), " ")
	f.Cautions = texts(&f.marked, "caution", 1, 15)
	f.Warnings = append(texts(&f.marked, "warning", 1, 15), f.Cautions...)
	f.Caveats = texts(&f.marked, "caveat", 2, 8)
	f.Wordings = map[string]string{}
	for _, text := range f.Caveats {
		f.Wordings[text] = text
	}
	f.Essentials = texts(&f.marked, "weakened", 1, 8)
	f.Notes = texts(&f.marked, "note", 2, 8)
	f.Missing = texts(&f.marked, "missing", 2, 8)
	f.Conditions = slices.Concat(f.Essentials, texts(&f.wording, "condition", 8, 30))
	f.SlideFooter = slices.Concat(f.Notes, texts(&f.wording, "detail", 8, 15))
	if random.IntN(2) == 0 {
		f.Provenance.InDeck = InDeck{Number: 2, Footer: slices.Concat(f.Notes, texts(&f.wording, "deck", 1, 15))}
	}
	return f
}

// textsAt returns what a picture draws in each theme. It fails the test if a text overlaps another, is cut or got smaller.
func textsAt(t *testing.T, name string, picture Figure) map[string]string {
	t.Helper()
	all := map[string]string{}
	for size, theme := range map[string]Theme{"slide": SlidePreset, "wide": Slide, "page": Page, "column": ColumnPreset, "phone": Phone} {
		all[size] = joinedTexts(drawnTexts(t, name+", "+size, picture, theme))
		page, _ := picture.stacked(theme)
		if page.theme.zoom < theme.zoom || strings.Contains(all[size], ellipsis) {
			t.Errorf("%s, %s: a text is cut or has the zoom %v: %q", name, size, page.theme.zoom, all[size])
		}
	}
	return all
}

func expectCount(t *testing.T, name, text string, want int, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if got := strings.Count(text, part); got != want {
			t.Errorf("%s has %s %d times, want %d: %q", name, part, got, want, text)
		}
	}
}

func TestLawEveryWidthHasTheSameWordsAndEachMarkOnce(t *testing.T) {
	for seed := range uint64(24) {
		f := randomFramed(seed)
		for _, picture := range f.Pictures() {
			texts := textsAt(t, fmt.Sprint("seed ", seed), picture)
			for size, text := range texts {
				name := fmt.Sprintf("seed %d, %s", seed, size)
				expectCount(t, name, text, 1, slices.Concat(f.marked, f.subtitleMarks, f.wording[:2])...)
				for _, word := range f.wording {
					expectCount(t, name, text, strings.Count(texts["slide"], word), word)
				}
			}
		}
	}
}

func TestLawOtherWordsKeepTheMarks(t *testing.T) {
	author := Words{
		Title:    slide.Plain("<decision>"),
		Subtitle: []slide.Text{slide.Plain("<reason>")},
		Footer:   []slide.Text{slide.Plain(strings.Repeat("long ", 90) + "<closing>")},
	}
	for seed := range uint64(24) {
		f := randomFramed(seed)
		for count, words := range []Words{{}, author} {
			for _, picture := range f.WithWords(words).Pictures() {
				for size, text := range textsAt(t, fmt.Sprint("seed ", seed), picture) {
					name := fmt.Sprintf("seed %d, %s", seed, size)
					expectCount(t, name, text, 1, slices.Concat(f.marked, f.subtitleMarks)...)
					expectCount(t, name, text, 0, f.wording...)
					expectCount(t, name, text, count, "<decision>", "<reason>", "<closing>")
				}
			}
		}
	}
}

func TestLawAFooterHasTwoLinesAndTheDescriptionHasTheRest(t *testing.T) {
	for seed := range uint64(48) {
		f := randomFramed(seed)
		picture := f.Pictures()[0]
		name := fmt.Sprint("seed ", seed)
		drawn := slideTexts(t, name, picture) // it counts the lines of the footer
		if !f.inDeck() && slices.Contains(f.wording, "<condition0>") && !slidetest.Contains(drawn, "<condition0>") {
			t.Errorf("%s: the footer lacks the first condition: %q", name, drawn)
		}
		for _, text := range slices.Concat(f.Conditions, f.SlideFooter) {
			if !strings.Contains(picture.description(), strings.TrimSuffix(text, ".")) {
				t.Errorf("%s: the description lacks %q", name, text)
			}
		}
	}
}

func TestMarksThatWouldDisplaceTheDrawingAreCounted(t *testing.T) {
	for many, want := range map[int]int{2: 0, 40: 1} {
		f := storesFigure(2)
		f.Missing = []string{strings.Repeat("store, ", 3*many), "<short>"}
		for i := range many {
			f.Warnings = append(f.Warnings, fmt.Sprintf("<warning%d> is about a result", i))
		}
		for size, text := range textsAt(t, fmt.Sprint(many), f) {
			expectCount(t, size, text, 1, "<warning0>", "<short>")
			expectCount(t, size, text, want, "more warnings", "not drawn")
		}
	}
}

func TestAPartWithoutWordsStillNamesItsSeries(t *testing.T) {
	f := storesFigure(12)
	for i := range f.Series {
		f.Series[i].Words = []string{fmt.Sprint("store", i%6), fmt.Sprintf("<size%d>", i/6)}
	}
	f.Panels = slices.Repeat(f.Panels, 4)
	pictures := f.WithWords(Words{}).Pictures()
	if len(pictures) != 2 {
		t.Fatalf("got %d pictures", len(pictures))
	}
	for i, picture := range pictures {
		expectCount(t, picture.number, joinedTexts(drawnTexts(t, picture.number, picture, SlidePreset)), 1, fmt.Sprintf("<size%d>", i))
	}
}

func TestARecordedFooterRepeatsNothing(t *testing.T) {
	f := numberedBars(2, 1, 2)
	f.Panels[1].Y.High = 1000
	f.Notes = []string{"<note>"}
	repeated := []string{f.Subtitle, f.describeScales(), "<note>."}
	f.Provenance.InDeck = InDeck{Number: 1, Footer: append(repeated, "<own>.")}
	expectCount(t, "slide", joinedTexts(drawnTexts(t, "slide", f, SlidePreset)), 1, f.Provenance.InDeck.Footer...)
}
