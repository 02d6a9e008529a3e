package timeseries

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Identity tells a series from the others of its store.
type Identity struct {
	history.Setup
	Variant string // the version, option or label that was measured side by side with another
}

// identify returns the identities of a workload's series. Their words omit one key, and the settings that all share.
func identify(h *historygate.History, workload, omitted string) map[*history.Series]Identity {
	var newest []*comparison.ComparedRun
	for _, s := range h.Series {
		if s.Workload == workload {
			newest = append(newest, newestRun(s))
		}
	}
	identities := map[*history.Series]Identity{}
	var settings []string
	for _, s := range h.Series {
		if s.Workload != workload {
			continue
		}
		if len(identities) == 0 { // the series of a workload have the same keys
			settings = moreslices.Filter(s.Keys, func(key string) bool {
				return !slices.Contains([]string{"store", "nodes", "threads", omitted}, key) && selection.Varies(newest, key)
			})
		}
		var values, variants []string
		for _, key := range settings {
			values = append(values, newestRun(s).Value(key))
		}
		for j, key := range s.Concurrent {
			if key != omitted && key != dimension.SharingKey {
				variants = append(variants, s.Lanes[j])
			}
		}
		id := Identity{Variant: format.JoinNames(variants...)}
		if omitted != "nodes" {
			id.Nodes = s.Nodes
		}
		if omitted != "threads" && slices.Contains(s.Keys, "threads") { // otherwise they follow from the parameters
			id.Threads = s.Threads
		}
		id.Settings = format.JoinNames(selection.Name(settings, values), format.If(omitted != dimension.SharingKey, describeSharing(s)))
		identities[s] = id
	}
	return identities
}

func newestRun(s *history.Series) *comparison.ComparedRun { return historygate.FirstRunAt(s.Newest()) }

// describeSharing names the connections that the threads of a series always shared, or returns "".
func describeSharing(s *history.Series) string {
	connections := newestRun(s).Value(dimension.SharingKey)
	changed := slices.ContainsFunc(s.Events, func(e history.Event) bool { return e.Key == dimension.SharingKey })
	if connections != "" && connections != dimension.NoSharing && !changed {
		return dimension.DescribeSharing(connections)
	}
	return ""
}
