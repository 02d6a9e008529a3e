package exchange

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// This file finds the measurements that an import would store a second time, because it reads a file differently.

// Reimport is an import that has been read, but not yet stored.
type Reimport struct {
	Command string
	Files   []string
	Runs    []archive.External
}

// Overlap describes the earlier imports whose results an import doubles.
type Overlap struct {
	Experiments []int64
	Doubled     int  // their results that the import stores again
	Others      int  // their results that the import lacks
	HoldSkipped bool // they also hold runs that the import skips
}

// earlier is an archived import that names one of the files.
type earlier struct {
	sameValues               bool            // see givenValues
	settings                 map[string]bool // the names that any of its runs states
	shared                   []string        // those that the new import states too
	added                    map[digest]bool // the new results, by the shared settings
	doubled, skipped, others int
}

type digest [sha256.Size]byte

// Overlap looks for results with the same file, store, setup, operation and rate. A setting that only one of two imports
// has read from the file does not tell results apart.
func (im Reimport) Overlap(ctx context.Context, from *archive.Archive) (Overlap, error) {
	names := im.fileNames()
	imports := map[int64]*earlier{}
	archived := map[string]bool{}
	err := from.EachImportedResult(ctx, names, nil, func(e *record.Experiment, r *record.Run, _ *record.Summary) {
		archived[r.UID] = true
		if imports[e.ID] == nil {
			imports[e.ID] = &earlier{settings: map[string]bool{}, sameValues: slices.Equal(givenValues(e.Command), givenValues(im.Command))}
		}
		for name := range settingsOfStored(r, e) {
			imports[e.ID].settings[name] = true
		}
	})
	if err != nil || len(imports) == 0 {
		return Overlap{}, err
	}
	added, skipped := im.split(archived)
	if len(added) == 0 {
		return Overlap{}, nil
	}
	im.index(added, imports)
	sameFile := map[record.Origin]bool{}
	err = from.EachImportedResult(ctx, names, nil, func(e *record.Experiment, r *record.Run, s *record.Summary) {
		old := imports[e.ID]
		if old == nil || r.Origin == nil || r.State == record.Failed { // it was added since the first query, or has no result
			return
		}
		if _, known := sameFile[*r.Origin]; !known {
			sameFile[*r.Origin] = im.reads(*r.Origin)
		}
		switch {
		case skipped[r.UID]:
			old.skipped++
		case old.sameValues && sameFile[*r.Origin] && old.added[digestOf(settingsOfStored(r, e), old.shared, s)]:
			old.doubled++
		default:
			old.others++
		}
	})
	var o Overlap
	for id, old := range imports {
		if old.doubled > 0 {
			o.Experiments = append(o.Experiments, id)
			o.Doubled += old.doubled
			o.Others += old.others
			o.HoldSkipped = o.HoldSkipped || old.skipped > 0
		}
	}
	slices.Sort(o.Experiments)
	return o, err
}

func (im Reimport) fileNames() (names []string) {
	for _, file := range im.Files {
		names = append(names, filepath.Base(file))
	}
	return names
}

// split returns the runs that the import adds, and the archived UIDs of those that it skips.
func (im Reimport) split(archived map[string]bool) (added []*archive.External, skipped map[string]bool) {
	skipped = map[string]bool{}
	for i := range im.Runs {
		r := &im.Runs[i]
		held := moreslices.Filter(uidsOf(r), func(uid string) bool { return archived[uid] })
		for _, uid := range held {
			skipped[uid] = true
		}
		if len(held) == 0 {
			added = append(added, r)
		}
	}
	return added, skipped
}

// index digests the added results once for each set of settings that they share with an earlier import.
func (im Reimport) index(added []*archive.External, imports map[int64]*earlier) {
	stated := map[string]string{}
	for _, r := range added {
		maps.Copy(stated, settingsOfNew(r))
	}
	indexes := map[string]map[digest]bool{}
	for _, old := range imports {
		old.shared = moreslices.Filter(slices.Sorted(maps.Keys(stated)), func(name string) bool { return old.settings[name] })
		key := strings.Join(old.shared, "\n")
		if indexes[key] == nil {
			indexes[key] = map[digest]bool{}
			for _, r := range added {
				settings := settingsOfNew(r)
				for i := range r.Summaries {
					indexes[key][digestOf(settings, old.shared, &r.Summaries[i])] = true
				}
			}
		}
		old.added = indexes[key]
	}
}

func digestOf(settings map[string]string, names []string, s *record.Summary) digest {
	text := fmt.Appendf(nil, "%q %v", s.Op, s.Throughput)
	for _, name := range names {
		text = strconv.AppendQuote(text, settings[name])
	}
	return sha256.Sum256(text)
}

func settingsOfNew(r *archive.External) map[string]string { return settingsOf(&r.Run, !r.Undated) }

func settingsOfStored(r *record.Run, e *record.Experiment) map[string]string {
	const longestImport = 5 * time.Minute // a run without a time has that of the import's start
	return settingsOf(r, e.CreatedAt.Sub(r.StartedAt).Abs() > longestImport)
}

// settingsOf returns the settings and the time of a run, without the defaults of an import.
func settingsOf(r *record.Run, isDated bool) map[string]string {
	settings := map[string]string{"store": r.Store}
	set := func(name, value string, stated bool) {
		if stated {
			settings[name] = value
		}
	}
	set("threads", strconv.Itoa(r.Threads), !warning.ThreadsAssumed.IsIn(r))
	set("nodes", strconv.Itoa(r.Nodes), r.Nodes > 0)
	set("version", r.StoreVersion, r.StoreVersion != "")
	set("workload", r.Workload, r.Workload != "external")
	set("started", strconv.FormatInt(r.StartedAt.Unix(), 10), isDated)
	for name, value := range r.Params {
		settings["param."+name] = value
	}
	for name, value := range r.Labels {
		settings["label."+name] = value
	}
	return settings
}

// reads reports whether an archived origin may be one of the files. A publication's origin has no path, and another
// path may be relative to another directory.
func (im Reimport) reads(origin record.Origin) bool {
	old, oldErr := os.Stat(origin.Source)
	return origin.Kind == record.Published || slices.ContainsFunc(im.Files, func(file string) bool {
		info, err := os.Stat(file)
		if err != nil || oldErr != nil {
			return filepath.Base(file) == filepath.Base(origin.Source)
		}
		return os.SameFile(old, info)
	})
}

// givenValues returns the values in a command that make its results new. It omits those that say how to read or complete
// a result, and those that are compared in the runs.
func givenValues(command string) (pairs []string) {
	for _, pair := range nextcommand.SetValues(command) {
		name, _, _ := strings.Cut(strings.ReplaceAll(pair, "-", "_"), "=")
		if !takesUnit(parseHeading(name).Column) && !slices.Contains([]string{"store", "op", "phase", "latency_unit", "decimal"}, name) {
			pairs = append(pairs, pair)
		}
	}
	slices.Sort(pairs)
	return pairs
}
