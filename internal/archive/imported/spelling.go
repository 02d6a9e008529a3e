package imported

import "maps"

// This file keeps a history together whose imports stored one number in different spellings.
//
// An import stores the parameter 0.50 as 0.5, unless the archive already has 0.50. It cannot know the archives into
// which its runs will be merged, and a merge never changes a run. So the run records both spellings, and readers
// choose one. Equal numbers alone never join two series, because 3.1 and 3.10 may be different releases.

// SpellNumber holds the spellings of a parameter's value.
type SpellNumber struct {
	Written string `json:"written"` // as in the file
	Plain   string `json:"plain"`
}

// SpelledRun is an imported run.
type SpelledRun struct {
	ID, Experiment  int64
	Store, Workload string
	Started         string                 // a sortable timestamp
	Params          map[string]string      // as stored
	Numbers         map[string]SpellNumber // by parameter; 0.12.0 and earlier recorded none
}

// value is one spelling of a parameter's value in a workload.
type value struct{ workload, param, text string }

// job stands for the runs of a store whose files had the same number in a parameter.
type job struct {
	store, workload, param string
	SpellNumber
}

// ReconcileSpellings returns the parameters of the runs that are read differently than they are stored, by run.
// A number is read as it was written if a run of the same workload is stored with that spelling.
func ReconcileSpellings(runs []SpelledRun) map[int64]map[string]string {
	stored := map[value][]*SpelledRun{}
	jobs := map[job][]*SpelledRun{}
	var order []job
	for i := range runs {
		r := &runs[i]
		for param, text := range r.Params {
			v := value{r.Workload, param, text}
			stored[v] = append(stored[v], r)
			number, recorded := r.Numbers[param]
			if !recorded {
				continue
			}
			j := job{r.Store, r.Workload, param, number}
			if jobs[j] == nil {
				order = append(order, j)
			}
			jobs[j] = append(jobs[j], r)
		}
	}
	respelled := map[int64]map[string]string{}
	for _, j := range order {
		written := stored[value{j.workload, j.param, j.Written}]
		plain := stored[value{j.workload, j.param, j.Plain}]
		if len(written) == 0 || len(plain) == 0 {
			continue
		}
		for _, r := range append(j.runsInGap(jobs[j], written, plain), jobs[j]...) {
			if respelled[r.ID] == nil {
				respelled[r.ID] = maps.Clone(r.Params)
			}
			respelled[r.ID][j.param] = j.Written
		}
	}
	return respelled
}

// runsInGap returns the job's runs that 0.12.0 respelled without a record. They lie between the runs that were stored
// as written and the first run with a record. If the plain spelling was in use before that gap, or one import has
// both spellings, it is a value of its own.
func (j job) runsInGap(recorded, written, plain []*SpelledRun) (gap []*SpelledRun) {
	isUnrecorded := func(r *SpelledRun) bool { return r.Store == j.store && r.Numbers[j.param] == SpellNumber{} }
	from, until := "", recorded[0].Started
	for _, r := range recorded {
		until = min(until, r.Started)
	}
	hasWritten := map[int64]bool{}
	for _, r := range written {
		hasWritten[r.Experiment] = true
		if isUnrecorded(r) {
			from = max(from, r.Started)
		}
	}
	for _, r := range plain {
		if hasWritten[r.Experiment] || isUnrecorded(r) && r.Started <= from {
			return nil
		}
		if isUnrecorded(r) && r.Started < until {
			gap = append(gap, r)
		}
	}
	return gap
}
