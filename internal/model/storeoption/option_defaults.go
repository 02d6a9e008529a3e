// Package storeoption reads the options of stores that benchctl itself understands, such as a JVM's heap and the
// servers' environment. It also finds the values of options for runs whose driver did not have those options yet.
//
// A run records every option of its driver, and its plan has only those that were set. An option that is in
// a run but not in its plan is therefore at its default, which is how the driver behaved without the option.
package storeoption

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// KeyPrefix begins the selection key of an option.
const KeyPrefix = "option."

// StoredPrefix precedes the key of an option to ask the archive for the recorded value, which is never implied.
const StoredPrefix = "stored-"

// Source reads experiments with their plans.
type Source interface {
	Experiments(ctx context.Context, ids ...int64) ([]record.Experiment, error)
}

// run is a measured run with its recorded options.
type run struct {
	*record.Run
	options map[string]string
}

// store holds the runs of one store.
type store struct {
	runs      []run
	documents map[string]map[string]string // the options in each distinct setup
}

// Implied returns the defaults of the options that a run lacks and another run of its store has, by run and
// selection key. It omits an option whose default no run shows. Runs can share a map.
func Implied(ctx context.Context, from Source, runs []record.Run) (map[int64]map[string]string, error) {
	plans := planReader{from, map[int64][]plannedRun{}}
	all := map[int64]map[string]string{}
	for _, s := range storesOf(runs) {
		gained := s.gainedOptions()
		if len(gained) == 0 {
			continue
		}
		slices.SortStableFunc(s.runs, func(a, b run) int { return a.StartedAt.Compare(b.StartedAt) })
		known := map[string]map[string]string{}
		for _, r := range s.runs {
			missing := moreslices.Filter(gained, func(s string) bool { return !r.has(s) })
			if len(missing) == 0 {
				continue
			}
			key := fmt.Sprint(missing, r.Nodes, r.Params, r.Workload)
			if known[key] == nil {
				defaults, err := plans.defaultsOf(ctx, missing, s.bySimilarity(r))
				if err != nil {
					return nil, err
				}
				known[key] = defaults
			}
			all[r.ID] = known[key]
		}
	}
	return all, nil
}

func (r run) has(option string) bool {
	_, found := r.options[option]
	return found
}

func storesOf(runs []record.Run) map[string]*store {
	stores := map[string]*store{}
	for i := range runs {
		r := &runs[i]
		if r.Origin != nil { // its options are unknown
			continue
		}
		if stores[r.Store] == nil {
			stores[r.Store] = &store{documents: map[string]map[string]string{}}
		}
		s := stores[r.Store]
		options, decoded := s.documents[string(r.Setup)]
		if !decoded {
			var setup struct{ Options map[string]string }
			err := json.Unmarshal(r.Setup, &setup)
			if err != nil { // a comparison rejects this run
				continue
			}
			options = setup.Options
			s.documents[string(r.Setup)] = options
		}
		s.runs = append(s.runs, run{r, options})
	}
	return stores
}

// gainedOptions returns the options that only some runs have. A member of a family, such as flag.NAME, has no default.
func (s *store) gainedOptions() []string {
	counts := map[string]int{}
	for _, options := range s.documents {
		for name := range options {
			counts[name]++
		}
	}
	maps.DeleteFunc(counts, func(name string, n int) bool { return n == len(s.documents) || strings.Contains(name, ".") })
	return slices.Sorted(maps.Keys(counts))
}

// bySimilarity returns the store's runs, beginning with those that resemble one run, because a default can
// depend on the number of nodes and on the load.
func (s *store) bySimilarity(to run) []run {
	var sameLoad, sameNodes, others []run
	for _, r := range s.runs {
		switch {
		case r.Nodes != to.Nodes:
			others = append(others, r)
		case r.Workload == to.Workload && maps.Equal(r.Params, to.Params):
			sameLoad = append(sameLoad, r)
		default:
			sameNodes = append(sameNodes, r)
		}
	}
	return slices.Concat(sameLoad, sameNodes, others)
}

// plannedRun is the only part of design.RunTerms that must be decoded here.
type plannedRun struct{ Options map[string]string }

// planReader reads each plan at most once.
type planReader struct {
	from    Source
	planned map[int64][]plannedRun // by experiment
}

// defaultsOf takes the default of each option from the first run that has the option without having set it.
func (p planReader) defaultsOf(ctx context.Context, options []string, runs []run) (map[string]string, error) {
	defaults := map[string]string{}
	for _, name := range options {
		for _, r := range runs {
			isDefault, err := p.hasDefault(ctx, r, name)
			if err != nil {
				return nil, err
			}
			if isDefault {
				defaults[KeyPrefix+name] = r.options[name]
				break
			}
		}
	}
	return defaults, nil
}

func (p planReader) hasDefault(ctx context.Context, r run, option string) (bool, error) {
	if !r.has(option) {
		return false, nil
	}
	planned, read := p.planned[r.Experiment]
	if !read {
		experiments, err := p.from.Experiments(ctx, r.Experiment)
		if err != nil || len(experiments) == 0 {
			return false, err
		}
		var plan struct{ Runs []plannedRun }
		err = json.Unmarshal(experiments[0].Plan, &plan)
		if err == nil { // otherwise any option may have been set
			planned = plan.Runs
		}
		p.planned[r.Experiment] = planned
	}
	if r.Position < 0 || r.Position >= len(planned) {
		return false, nil
	}
	_, set := planned[r.Position].Options[option]
	return !set, nil
}
