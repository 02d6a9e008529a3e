package judge

func collectMore(e Evidence) string {
	if e.OverTime {
		return "wait for more results"
	}
	return "run more repeats"
}

func checkRepeats(e Evidence) (Obstacle, bool) {
	return Obstacle{e.TooFew, collectMore(e)}, e.TooFew != ""
}
