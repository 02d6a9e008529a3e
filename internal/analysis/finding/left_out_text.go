package finding

import (
	"fmt"
	"slices"
	"strings"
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
func OmittedStores(stores []string, experiments []int64) string {
	return fmt.Sprintf("Left out: %s, which %s did not measure.", strings.Join(stores, ", "), NameExperiments(experiments))
}

// OtherQuestions names the listed sizings that a chart of other ones cannot show.
func OtherQuestions(experiments []int64) string {
	return "Left out: " + NameExperiments(experiments) + ", with another load, hardware or target."
}
