package comparisontest

// WithFirstWorkload returns runs of another workload, because a scorecard needs two.
func WithFirstWorkload(stores ...string) (runs ScoredRuns) {
	for _, store := range stores {
		runs.Add("first", store, 50)
	}
	return runs
}
