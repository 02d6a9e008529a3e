package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// shortCaveat has the words for some warnings that a slide never omits.
type shortCaveat struct {
	sentence string
	kinds    []*warning.Kind
}

var shortCaveats = []shortCaveat{
	{"The stores are not like for like.", []*warning.Kind{warning.UnequalGuarantees, warning.DifferentTransports, warning.MixedTLS, warning.UnequalEffects}},
	{"The stores got different requests.", []*warning.Kind{warning.SyncedReads, warning.NativeLock}},
	{"Some requests failed.", []*warning.Kind{warning.OperationsFailed}},
	{"Some runs are incomplete.", []*warning.Kind{warning.RunsIncomplete}},
}

// caveatsOf returns the reasons why a figure's values may not mean what they seem to.
func caveatsOf(f chart.Figure) []shortCaveat {
	lines := slices.Concat(f.Warnings, f.Caveats)
	occurs := func(kind *warning.Kind) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return strings.HasSuffix(line, kind.Code+"]") })
	}
	return slices.DeleteFunc(slices.Clone(shortCaveats), func(short shortCaveat) bool { return !slices.ContainsFunc(short.kinds, occurs) })
}
