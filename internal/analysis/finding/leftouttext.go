package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// OmittedSearches returns a sentence on the searches whose runs were left out, if there are any.
func OmittedSearches(experiments []int64) []string {
	if len(experiments) == 0 {
		return nil
	}
	newest := slices.Max(experiments)
	which := fmt.Sprintf("experiment %d, which overloads", newest)
	if len(experiments) > 1 {
		which = fmt.Sprintf("%d searches, which overload", len(experiments))
	}
	return []string{fmt.Sprintf("Left out: %s stores on purpose; see `benchctl report %d`.", which, newest)}
}

// OmittedStores returns a sentence on the selected stores that a sizing experiment lacks.
func OmittedStores(stores []string, experiment int64) string {
	return fmt.Sprintf("Left out: %s, which experiment %d did not measure.", strings.Join(labels(stores), ", "), experiment)
}

// Omitted lists the selected results that a short answer does not show.
type Omitted struct {
	Runs      ExperimentRuns // of the shown workload
	Used      []int64        // the experiments that are shown
	Workloads []string
	Changes   bool // the results changed over time
}

// Sentence returns one line that ends with the flag that shows everything, or "" if nothing is omitted.
func (o Omitted) Sentence(flag string) string {
	const mostNamed = 4
	workloads := List(o.Workloads)
	if len(o.Workloads) > mostNamed {
		workloads = format.Count(len(o.Workloads), "other workload")
	}
	text := join(", and ", phrase.If(o.Runs.Runs > 0, o.Runs.besides(o.Used)), workloads)
	text = join("; ", text, phrase.If(o.Changes, "changes over time"))
	return phrase.If(text != "", "Not shown: "+text+" ("+flag+").")
}
