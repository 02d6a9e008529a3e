package finding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// OmittedSearches returns a sentence on the searches whose runs were left out, if there are any.
func OmittedSearches(experiments []int64) []string {
	if len(experiments) == 0 {
		return nil
	}
	const maxListed = 5
	newest := slices.Sorted(slices.Values(experiments))[max(len(experiments)-maxListed, 0):]
	which := NameExperiments(newest) + ", which overloads"
	if len(experiments) > 1 {
		which = fmt.Sprintf("%d searches, which overload", len(experiments))
	}
	var numbers []string
	for _, id := range newest {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	return []string{fmt.Sprintf("Left out: %s stores on purpose; see `benchctl report %s`.", which, strings.Join(numbers, ","))}
}

// OmittedStores returns a sentence on the selected stores that a sizing experiment lacks.
func OmittedStores(stores []string, experiments []int64) string {
	return fmt.Sprintf("Left out: %s, which %s did not measure.", strings.Join(stores, ", "), NameExperiments(experiments))
}

// OtherQuestions names the listed sizings that a chart of other ones cannot show.
func OtherQuestions(experiments []int64) string {
	return "Left out: " + NameExperiments(experiments) + ", with another load, hardware or target."
}
