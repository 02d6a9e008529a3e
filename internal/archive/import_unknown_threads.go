package archive

import (
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// The schema requires a positive thread count, so an imported run without one stores 1 and the
// warning threads-unknown. Readers get 0, as they do for an unknown node count.

// knownThreads is the SQL expression for the thread count of the run r, or null. The subquery
// lets the index runs_keys cover the outer query.
var knownThreads = `iif(r.threads = 1 and (select instr(warning_details, '"` + warning.ThreadsUnknown.Code + `"') from runs where id = r.id), null, r.threads)`

func clearUnknownThreads(r *record.Run) {
	if r.Threads == 1 && warning.ThreadsUnknown.IsIn(r) {
		r.Threads = 0
	}
}
