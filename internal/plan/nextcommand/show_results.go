package nextcommand

import "strconv"

// LookClosely returns the command line that shows all tables and notes of an experiment.
func LookClosely(experiment int64) string { return Look([]int64{experiment}) + " --notes" }

// Look returns the command line that shows the results of one experiment, or lists several.
func Look(experiments []int64) string {
	if len(experiments) == 1 {
		return "benchctl report experiment:" + strconv.FormatInt(experiments[0], 10)
	}
	return "benchctl experiments"
}
