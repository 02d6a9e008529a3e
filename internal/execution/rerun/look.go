package rerun

import "strconv"

// Look returns the command line that shows the results of one experiment, or lists several.
func Look(experiments []int64) string {
	if len(experiments) == 1 {
		return "benchctl report experiment:" + strconv.FormatInt(experiments[0], 10)
	}
	return "benchctl experiments"
}
