package compose

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
)

func TestVerdictTitleIsNotCutInsideASentence(t *testing.T) {
	sentence := "The build of Acme Inc. meets " + strings.Repeat("one more target, ", 8) + "and the last."
	title, lines := TitleAndLines(&verdict.Verdict{Headline: "Pass", Findings: []string{sentence}})
	if title != sentence || !slices.Equal(lines, []string{"Pass"}) {
		t.Errorf("the title is %q, followed by %q", title, lines)
	}
}
