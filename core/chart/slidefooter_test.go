package chart

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestLawASlideFooterIsShortAndCountsItsOmissions(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 60 {
		total := 0
		texts := func() (all []string) {
			for range random.IntN(4) {
				total++
				all = append(all, fmt.Sprintf("text%d%s", total, strings.Repeat(" word", random.IntN(25))))
			}
			return all
		}
		f := Figure{SlideFooter: append([]string{"measured 2 s"}, texts()...), Missing: texts(), Notes: texts(), Caveats: texts()}
		for range random.IntN(3) {
			f.Warnings = append(f.Warnings, "danger"+strings.Repeat(" word", random.IntN(50)))
		}
		theme := []Theme{SlidePreset, Page}[random.IntN(2)]
		width := theme.Width - 2*theme.Margin
		c := f.footer(theme, width)
		if len(c.above) > 2 || len(c.caveats) > 0 || !strings.HasPrefix(c.above[0], "measured 2 s") {
			t.Fatalf("the upper lines are %q and %q", c.above, c.caveats)
		}
		if strings.Contains(c.warning, "danger") != (len(f.Warnings) > 0) {
			t.Errorf("%d warnings are shown as %q", len(f.Warnings), c.warning)
		}
		if theme.Caption.Width(c.above[0]) > width || c.notes != "" && c.indent()+theme.Caption.Width(c.notes) > width {
			t.Errorf("too wide: %q, %q, %q", c.above, c.warning, c.notes)
		}
		if theme.shrinks && len(c.above) > 1 {
			t.Errorf("a slide has more than two lines: %q", c.above)
		}
		quiet := Figure{SlideFooter: f.SlideFooter}.footer(theme, width)
		for _, fact := range f.SlideFooter {
			shows := func(c footer) bool { return strings.Contains(strings.Join(c.above, "")+c.notes, fact) }
			entitled := strings.Contains(quiet.above[0], fact) || !theme.shrinks && len(quiet.above) == 1 && shows(quiet)
			if entitled && !shows(c) {
				t.Errorf("the other texts displace %q", fact)
			}
		}
		omitted := total - strings.Count(strings.Join(c.above, "")+c.notes, "text")
		if strings.HasSuffix(c.notes, referToReport(omitted)) != (omitted > 0) {
			t.Errorf("%d texts are omitted, but the footer ends with %q", omitted, c.notes)
		}
	}
}
