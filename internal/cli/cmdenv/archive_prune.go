package cmdenv

import (
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func (a *App) WarnOfUnusedSpace(p archive.Pruned) {
	if p.Unused > 0 {
		note := format.Size(p.Unused) + " could not be freed because a run is in progress: " +
			"later runs will reuse the space, or the next prune or removal frees it"
		tables.WriteNotes(a.Stderr, "!", []string{note})
	}
}
