package cmdenv

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func (a *App) PrintVerification(found archive.Verification) {
	for _, problem := range found.Problems {
		fmt.Fprintln(a.Stdout, problem)
	}
	if len(found.Problems) == 0 {
		fmt.Fprintf(a.Stdout, "%s is intact: %s, %s, %s\n", a.ArchivePath,
			format.Count(int(found.Runs), "run"), format.Count(int(found.Chunks), "chunk"), format.Count(int(found.Samples), "sample"))
	}
	tables.WriteNotes(a.Stdout, "·", found.Notes)
}
