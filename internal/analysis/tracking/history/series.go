package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// SetupRuns is the runs of one occasion that agree in every key. A history works on setups,
// because there are several times fewer of them than runs.
type SetupRuns struct {
	KeyedRun    // the first run
	Runs        []KeyedRun
	Time        time.Time // the start of the occasion
	WorkloadRef string
	Host        *Host

	storeLabel string // set by SeriesOf
}

// KeyedRun is an archived run with its values of the selection keys.
type KeyedRun struct {
	selection.Row
	*record.Run
	Invocation *record.Invocation // nil if unknown

	GroupsEndApart bool // the rates of its client groups cover noticeably different times
}

// CompareTimes orders setups by their occasion.
func CompareTimes(a, b *SetupRuns) int {
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Experiment, b.Experiment))
}

// sameOccasion reports whether two setups were measured together.
func (s *SetupRuns) sameOccasion(other *SetupRuns) bool {
	return s.Time.Equal(other.Time) && (s.Origin != nil || s.Experiment == other.Experiment)
}

// SeriesOf divides the setups of the versions of one workload into series. The setups must be in
// time order. `grouped` says whether the workload has client groups.
func SeriesOf(setups []*SetupRuns, grouped bool) (all []*Series) {
	var runs []KeyedRun
	for _, s := range setups {
		runs = append(runs, s.KeyedRun)
	}
	names := namesOf(runs)
	for _, s := range setups {
		s.storeLabel = names.Name(s.Store)
	}
	fixed, changing := classifyKeys(setups, grouped)
	settings := slices.DeleteFunc(varying(setups, fixed), func(key string) bool { return key == "store" || key == "nodes" || key == "threads" })
	for _, group := range configurationsOf(setups, fixed) {
		keys := slices.Concat(changing, varying(group, fixed))
		for _, lane := range separate(setupLane{setups: group}, keys) {
			newest := lane.setups[len(lane.setups)-1]
			values := moreslices.Map(fixed, newest.Value)
			s := &Series{
				Name:     format.JoinNames(append([]string{selection.Name(fixed, values)}, lane.names...)...),
				Workload: newest.Workload, Store: newest.Store, Keys: fixed, Concurrent: lane.keys, Lanes: lane.names,
			}
			s.Names = names
			s.Label = format.JoinNames(append([]string{selection.Name(fixed, names.Values(fixed, values))}, lane.names...)...)
			s.nameSide(newest, settings)
			s.addPoints(lane.setups, varying(lane.setups, keys))
			s.Nodes, s.Threads = lane.setups[0].Nodes, lane.setups[0].Threads
			s.Results = len(s.Points)
			all = append(all, s)
		}
	}
	return all
}

func namesOf(runs []KeyedRun) storename.Names {
	var rows []selection.Row
	for _, r := range runs {
		rows = append(rows, r.Row)
	}
	return storename.Of(rows)
}

// nameSide sets Side and Setup. `settings` are the further keys that tell the workload's series apart.
func (s *Series) nameSide(newest *SetupRuns, settings []string) {
	s.Side = newest.storeLabel
	var rest string
	for _, key := range settings {
		rest = format.JoinNames(rest, selection.Name([]string{key}, []string{newest.Value(key)}))
	}
	for i, key := range s.Concurrent {
		if key == setupLabel {
			s.Side = strings.TrimSpace(s.Side + " " + newest.Value(key))
		} else if key != dimension.SharingKey || newest.Value(key) != dimension.NoSharing {
			rest = format.JoinNames(rest, s.Lanes[i])
		}
	}
	s.Setup = format.JoinNames(cmp.Or(newest.Value("nodes"), "?")+" × "+cmp.Or(newest.Value("threads"), "?"), rest)
	s.setupInWords = format.JoinNames(countOf(newest, "nodes"), countOf(newest, "threads"), rest)
}

// countOf returns a setup's nodes or threads, as in "1 node", or "" if they are unknown.
func countOf(s *SetupRuns, key string) string {
	switch s.Value(key) {
	case "":
		return ""
	case "1":
		return "1 " + strings.TrimSuffix(key, "s")
	}
	return s.Value(key) + " " + key
}

// classifyKeys returns the keys that always separate series, and the other keys that vary. A change
// of the latter is an event, unless their values were measured side by side.
func classifyKeys(setups []*SetupRuns, grouped bool) (fixed, changing []string) {
	var versions []selection.Group[*SetupRuns]
	for _, name := range append(selection.KeysOf(setups), KernelKey, PlacementKey, WarmUpKey) {
		key, known := selection.Lookup(name)
		switch {
		case name == "threads" && grouped: // follows from the parameters
		case known && key.Role == selection.Always:
			fixed = append(fixed, name)
		case key.Role == selection.Single, name == hardware.MountKey, !selection.Varies(setups, name):
		case strings.HasPrefix(name, selection.ParamPrefix): // it may come and go with a version
			if versions == nil {
				versions = selection.GroupBy(setups, "workload-version") // see SetupRuns.Value
			}
			if slices.ContainsFunc(versions, func(g selection.Group[*SetupRuns]) bool { return selection.Varies(g.Rows, name) }) {
				fixed = append(fixed, name)
			}
		case KindOf(name) == "":
			fixed = append(fixed, name)
		default:
			changing = append(changing, name)
		}
	}
	return fixed, changing
}

func varying(setups []*SetupRuns, keys []string) []string {
	return moreslices.Filter(keys, func(key string) bool { return selection.Varies(setups, key) })
}

// setupLane is setups in time order that may form one series.
type setupLane struct {
	setups      []*SetupRuns
	keys, names []string // the keys by which the lane was separated from others, and its values in words
}

// separate splits a lane until no values are measured side by side within it. It splits by the key
// with the fewest values first, so that the name of a setup wins over the version that it runs.
func separate(lane setupLane, keys []string) (lanes []setupLane) {
	keys = varying(lane.setups, keys)
	best, fewest := "", 0
	for _, key := range keys {
		count, concurrent := sideBySide(lane.setups, key)
		isBetter := best == "" || count < fewest || count == fewest && key == setupLabel
		if concurrent && key != PlacementKey && isBetter {
			best, fewest = key, count
		}
	}
	if best == "" {
		return []setupLane{lane}
	}
	for _, setups := range lanesBy(lane.setups, best) {
		next := setupLane{setups, append(slices.Clip(lane.keys), best), append(slices.Clip(lane.names), laneName(setups, best))}
		lanes = append(lanes, separate(next, keys)...)
	}
	return lanes
}

const setupLabel = selection.LabelPrefix + selection.SetupLabel

// sideBySide counts the values of a key, and reports whether they were measured concurrently: on
// one occasion, or in turns that are too short to be levels. An occasional rollback is not a turn.
func sideBySide(setups []*SetupRuns, key string) (values int, concurrent bool) {
	const fewestTurns = 3
	previous, length := setups[0].Value(key), 1
	seen := map[string]bool{previous: true}
	switches, turns := 0, 0
	for i, s := range setups[1:] {
		value := s.Value(key)
		if value == previous {
			length++
			continue
		}
		concurrent = concurrent || s.sameOccasion(setups[i])
		switches++
		if seen[value] && length < stats.FewestForChanges/2 {
			turns++
		}
		seen[value], previous, length = true, value, 1
	}
	return len(seen), concurrent || turns >= fewestTurns && 3*turns >= switches
}

// lanesBy splits setups by the values of a key. A version or a build continues the lane of an
// earlier one that is no longer measured, preferably the lane with the most similar value.
func lanesBy(setups []*SetupRuns, key string) (lanes [][]*SetupRuns) {
	groups := selection.GroupBy(setups, key)
	slices.SortStableFunc(groups, func(a, b selection.Group[*SetupRuns]) int { return a.Rows[0].Time.Compare(b.Rows[0].Time) })
	isBuild := slices.Contains([]EventKind{EventVersion, EventLabel, EventPlugin, EventKernel}, KindOf(key))
	continuesLanes := isBuild && key != setupLabel
	for i, g := range groups {
		best, longest := -1, -1
		for j := 0; continuesLanes && j < len(lanes); j++ {
			last := lanes[j][len(lanes[j])-1]
			if !last.Time.Before(g.Rows[0].Time) {
				continue
			}
			value := last.Value(key)
			if n := commonPrefix(value, g.Values[0]); n > longest && !hasCloserSuccessor(value, n, groups[i:]) {
				best, longest = j, n
			}
		}
		if best < 0 {
			lanes = append(lanes, g.Rows)
		} else {
			lanes[best] = append(lanes[best], g.Rows...)
		}
	}
	return lanes
}

// hasCloserSuccessor reports whether a value shares more than n bytes with a value that first
// appears together with next[0].
func hasCloserSuccessor(value string, n int, next []selection.Group[*SetupRuns]) bool {
	for _, g := range next[1:] {
		if !g.Rows[0].sameOccasion(next[0].Rows[0]) {
			break
		}
		if commonPrefix(value, g.Values[0]) > n {
			return true
		}
	}
	return false
}

func commonPrefix(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

func laneName(setups []*SetupRuns, key string) string {
	first, last := setups[0].displayValue(key), setups[len(setups)-1].displayValue(key)
	switch {
	case KindOf(key) == "": // the series' name has the value
		return ""
	case key == MachineKey:
		return "machine " + setups[0].KeyedRun.Value(key)
	case first != last:
		return selection.Short(key) + " " + cmp.Or(first, "none") + " to " + cmp.Or(last, "none")
	case first == "":
		return ""
	}
	return selection.Short(key) + " " + first
}

// addPoints sets the points and events of a series. `keys` are the keys that vary among the setups.
func (s *Series) addPoints(setups []*SetupRuns, keys []string) {
	// If all runs were imported from one session, each timestamp is a point.
	sessions := false
	for i := 1; i < len(setups) && !sessions; i++ {
		sessions = StartsSession(setups[i-1].Time, setups[i].Time)
	}
	for i, setup := range setups {
		if i > 0 {
			previous := setups[i-1]
			events := eventsBetween(previous, setup, keys, len(s.Points))
			repeat := setup.sameOccasion(previous) || setup.Origin != nil && sessions && !StartsSession(previous.Time, setup.Time)
			if last := &s.Points[len(s.Points)-1]; repeat && len(events) == 0 {
				last.Runs = append(last.Runs, setup.Runs...)
				continue
			}
			s.Events = append(s.Events, events...)
		}
		s.Points = append(s.Points, Point{Time: setup.Time, Runs: setup.Runs})
	}
	s.classifyEvents()
}
