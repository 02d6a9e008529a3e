package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// useSlideFooter shortens the footer of a finished figure. `l` has the runs that are drawn.
// The measured time and the date are the first fact. The conditions that change the meaning of the values follow in
// a few words each, so that they fit even if their warnings do not.
func useSlideFooter(f *chart.Figure, l *comparison.Workload) {
	stated := condition.Of(l)
	facts := slices.Concat(
		[]string{phrase.JoinNames(stated.Phrase(condition.Time), describeDates(l))},
		summarizeCaveats(*f),
		stated.Texts(condition.Memory, condition.Placement, condition.Version, condition.Settings, condition.Members, condition.Reads, condition.Disk),
	)
	f.SlideFooter = slices.DeleteFunc(facts, func(text string) bool { return text == "" })
}

// shortCaveat has the words for some warnings that a slide never omits.
type shortCaveat struct {
	text, sentence string
	kinds          []*warning.Kind
}

var shortCaveats = []shortCaveat{
	{"not like for like", "The stores are not like for like.", []*warning.Kind{warning.UnequalGuarantees, warning.DifferentTransports, warning.MixedTLS, warning.UnequalEffects}},
	{"the requests differ", "The stores got different requests.", []*warning.Kind{warning.SyncedReads, warning.NativeLock}},
	{"some requests failed", "Some requests failed.", []*warning.Kind{warning.OperationsFailed}},
	{"some runs incomplete", "Some runs are incomplete.", []*warning.Kind{warning.RunsIncomplete}},
	{"CPU-bound", "", []*warning.Kind{warning.MachineSaturated}}, // a slide names the shared cores
}

// caveatsOf returns the reasons why a figure's values may not mean what they seem to.
func caveatsOf(f chart.Figure) []shortCaveat {
	lines := slices.Concat(f.Warnings, f.Caveats)
	occurs := func(kind *warning.Kind) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return strings.HasSuffix(line, kind.Code+"]") })
	}
	return slices.DeleteFunc(slices.Clone(shortCaveats), func(short shortCaveat) bool { return !slices.ContainsFunc(short.kinds, occurs) })
}

func summarizeCaveats(f chart.Figure) (texts []string) {
	for _, short := range caveatsOf(f) {
		texts = append(texts, short.text)
	}
	return append(texts, phrase.If(len(f.Missing) > 0, "some values missing"))
}
