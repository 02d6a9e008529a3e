package comparison

import (
	"context"
	"regexp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/record"
)

// eventSource is a Source that also has the events of runs.
type eventSource interface {
	Events(ctx context.Context, run int64) ([]record.Event, error)
}

// DeriveOffered reconstructs the offered rates of runs that were archived with schema
// versions 1 to 4, which did not store these rates. A fixed rate follows from the workload
// and its parameters. The result of a rate search is in the run's events.
func (m *Measured) DeriveOffered(ctx context.Context, from Source) error {
	closedLoop := map[string]bool{} // by workload
	for i := range m.Runs {
		run := &m.Runs[i]
		if m.Offered[run.ID] != nil || run.Origin != nil || closedLoop[run.WorkloadSHA256] {
			continue
		}
		definition := m.Definitions[run.WorkloadSHA256]
		if definition == nil {
			continue
		}
		bound, _, err := definition.Bind(run.Params)
		if err != nil {
			continue // treat it like a workload that cannot be parsed, which has no primary metrics
		}
		open := false
		searches := 0
		offered := map[string]record.Offered{}
		for _, phase := range bound.Phases {
			open = open || phase.Rate > 0
			var result record.Offered
			if phase.Searches() {
				if result, err = searchResult(ctx, from, run.ID, searches); err != nil {
					return err
				}
				searches++
				phase = phase.At(result.Rate)
			}
			if phase.Rate > 0 && !phase.Warmup {
				offered[phase.Name] = record.Offered{Rate: phase.Offered(run.Threads), Bound: result.Bound}
			}
		}
		closedLoop[run.WorkloadSHA256] = !open
		if m.Offered == nil {
			m.Offered = map[int64]map[string]record.Offered{}
		}
		m.Offered[run.ID] = offered
	}
	return nil
}

// oldSearchResult matches the detail text of a search-ended event in schema versions 3 and
// 4. Existing archives keep that wording. Later schemas store the rate as a number.
var oldSearchResult = regexp.MustCompile(`(?:^(no rate keeps) .*:| is kept at) ([0-9][0-9.e+-]*) arrivals a second`)

// searchResult returns the result of a run's nth search, counted from 0. The rate is in the
// phase's own unit, and is 0 if the result is unknown.
func searchResult(ctx context.Context, from Source, run int64, n int) (record.Offered, error) {
	if named, ok := from.(Archived); ok {
		from = named.Source
	}
	source, ok := from.(eventSource)
	if !ok {
		return record.Offered{}, nil
	}
	events, err := source.Events(ctx, run)
	events = slices.DeleteFunc(events, func(e record.Event) bool { return e.Kind != "search-ended" })
	if err != nil || n >= len(events) {
		return record.Offered{}, err
	}
	return parseSearchResult(events[n].Detail), nil
}

func parseSearchResult(detail string) record.Offered {
	match := oldSearchResult.FindStringSubmatch(detail)
	if match == nil {
		return record.Offered{}
	}
	rate, err := strconv.ParseFloat(match[2], 64)
	switch {
	case err != nil:
		return record.Offered{}
	case match[1] != "":
		return record.Offered{Rate: rate, Bound: record.BoundBroken}
	}
	return record.Offered{Rate: rate, Bound: record.BoundKept}
}
