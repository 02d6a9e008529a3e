package comparison

import (
	"math"
	"slices"
)

// addNotes adds the background that a new reader needs to understand a ranking.
func (s *Summary) addNotes(l *Workload) {
	d := s.Differences
	s.paired = !slices.ContainsFunc(l.Runs, func(r *Run) bool { return !r.Setup.Paired }) &&
		!slices.ContainsFunc(d.Sides[1:], func(side *Side) bool { return side.Blocks == 0 })
	stores := slices.Contains(d.By, "store")
	if s.paired && (stores || slices.ContainsFunc(l.varying()[bySetup], func(key string) bool { return slices.Contains(d.By, key) })) {
		subject := "setups"
		if stores {
			subject = "stores"
		}
		s.Notes = append(s.Notes, "The "+subject+" were measured in short alternating slices, so that the machine's drift affects them alike.")
	}
	if slices.ContainsFunc(s.Ranking, Ranking.departsFromValues) {
		s.Notes = append(s.Notes, "Ratios compare the individual runs, so they differ from the ratios of the values in the tables.")
	}
	// Unlike the other stores, it is no product that a reader could look up.
	if slices.ContainsFunc(l.Series, func(series *Series) bool { return series.Store == "raftembed" }) {
		s.Notes = append(s.Notes, "raftembed is benchctl's own minimal key-value store, built on the hashicorp/raft library.")
	}
}

// departsFromValues reports whether a reader who divides two values would not get their ratio.
func (r Ranking) departsFromValues() bool {
	const visible = 0.01
	return slices.ContainsFunc(r.Entries, func(e Entry) bool {
		versus := slices.IndexFunc(r.Entries, func(o Entry) bool { return o.Side == e.Versus })
		if e.Ratio == nil || versus < 0 {
			return false
		}
		ofValues := math.Log(e.Estimate.Value / r.Entries[versus].Estimate.Value)
		return math.Abs(math.Abs(ofValues)-math.Abs(math.Log(e.Ratio.Value))) > visible
	})
}
