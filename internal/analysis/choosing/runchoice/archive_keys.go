package runchoice

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ArchiveKeys returns the archive's key for each key of an expression. A term such as option.NAME:"" needs the recorded
// values, because it looks for the runs from before the driver had that option.
func ArchiveKeys(e *selection.Expression) []string {
	keys := slices.Clone(e.Keys())
	for _, term := range e.Terms() {
		own := term.Keys()
		if len(own) != 1 || !strings.HasPrefix(own[0], storeoption.KeyPrefix) || own[0] == dimension.SharingKey {
			continue
		}
		negated := strings.HasPrefix(term.String(), "NOT ")
		if term.Matcher()([]string{""}) != negated {
			keys[slices.Index(e.Keys(), own[0])] = storeoption.StoredPrefix + own[0]
		}
	}
	return keys
}
