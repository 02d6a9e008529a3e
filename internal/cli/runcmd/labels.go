package runcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// warnOfLookAlikeLabels warns of new label names that resemble each other or an archived name,
// such as DISK and disk.
func warnOfLookAlikeLabels(ctx context.Context, a *cmdenv.App, in *archive.Archive, labels map[string]string) {
	if len(labels) == 0 {
		return
	}
	archived, _ := in.GivenKeys(ctx) // a corrupt older run must not prevent new runs
	var names input.LookAlikes
	for _, key := range archived {
		if name, ok := strings.CutPrefix(key, selection.LabelPrefix); ok {
			names.Add(name)
		}
	}
	var notes []string
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		other, found := names.Add(name)
		if found {
			notes = append(notes, fmt.Sprintf("label %s looks like %s, but the names differ and are treated as separate",
				input.Quote(name), input.Quote(other)))
		}
	}
	tables.WriteNotes(a.Stderr, "!", notes)
}
