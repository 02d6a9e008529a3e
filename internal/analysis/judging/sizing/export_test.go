package sizing

// DescribedSearch returns a [plantedSearch] with its sentences, for the tests that also import package verdict.
func DescribedSearch(steps string) *Capacity {
	c := plantedSearch(steps)
	c.describe(nil)
	return c
}
