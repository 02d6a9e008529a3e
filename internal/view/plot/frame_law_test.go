package plot

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// drawnMarks returns the red line and the marks below the drawing, without the spaces that depend on line breaks.
func drawnMarks(t *testing.T, picture chart.Figure, theme chart.Theme) (marks string) {
	t.Helper()
	svg, _ := renderedSVG(t, picture, theme)
	for _, text := range slidetest.Texts(t, picture.Title, svg) {
		isRed := text.Size == 18 && text.Fill == "#c01818"
		isNote := text.Size == 16 && text.Fill == "#1a1a1a"
		if text.X == theme.Margin.Points() && (isRed || isNote) {
			marks += strings.ReplaceAll(text.Text, " ", "")
		}
	}
	return marks
}

func TestLawEveryKindHasTheSameMarksOnAPhoneAndWithoutWords(t *testing.T) {
	marked := 0
	for name, f := range everyKind(t) {
		picture := f.Pictures()[0]
		wide := drawnMarks(t, picture, chart.SlidePreset)
		narrow := drawnMarks(t, picture, chart.Phone)
		if wide != narrow {
			t.Errorf("%s has the marks %q, but on a phone %q", name, wide, narrow)
		}
		bare := drawnMarks(t, picture.WithWords(chart.Words{}), chart.SlidePreset)
		for sentence := range strings.SplitSeq(wide, ".") {
			if !strings.Contains(bare, sentence) {
				t.Errorf("%s lacks %q without its words: %q", name, sentence, bare)
			}
		}
		if wide != "" {
			marked++
		}
	}
	if marked < len(All)/2 {
		t.Errorf("only %d figures have marks", marked)
	}
}

func TestAPictureWithoutWordsSaysThatItIsEmulatedOrImported(t *testing.T) {
	for want, edit := range map[string]func(*testRecord){
		"emulated":        func(r *testRecord) { r.Fsync = "2ms" },
		"did not measure": func(r *testRecord) { r.Imported = true },
	} {
		for count, records := range [][]testRecord{at("90"), edited(at("90"), edit)} {
			kind, _ := Find("throughput")
			f, err := kind.Make(comparisontest.Workload(t, records), Options{})
			if err != nil {
				t.Fatal(err)
			}
			for _, picture := range []chart.Figure{f, f.WithWords(chart.Words{})} {
				if text := visibleText(t, picture); strings.Count(text, want) != count {
					t.Errorf("want %q %d times in %q", want, count, text)
				}
			}
		}
	}
}
