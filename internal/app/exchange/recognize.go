package exchange

import (
	"context"
	"crypto/sha256"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// A UID is a digest of all values of a run. If an earlier import ignored a column of a file, its runs have other UIDs than
// the same rows have with that column. Such runs are recognized by their content, row by row, because the column may also
// split one run into several.

// Recognize gives an alias to each run whose rows an import with the same flags has stored with fewer values, from a file of
// the same name or with the same time. The archive then skips that run.
// It returns the experiments that lack the values, in ascending order.
func (im Reimport) Recognize(ctx context.Context, from *archive.Archive) ([]int64, error) {
	stored, err := im.readStored(ctx, from)
	if err != nil || len(stored.shapes) == 0 {
		return nil, err
	}
	lacking := map[int64]bool{}
	// By file and run, the newest experiment that holds one of the runs up to there. The list ends at the first new run.
	newest := map[string][]int64{}
	hasNew := map[string]bool{}
	for i := range im.Runs {
		r := &im.Runs[i]
		file := r.Origin.Source
		holder := stored.holderOf(r)
		var match *storedRun
		switch {
		case holder != 0:
		case r.State == record.Failed:
			match = stored.takeFailure(r, newest[file])
		default:
			match = stored.takeResults(r)
		}
		if match != nil {
			r.Aliases = append(r.Aliases, match.uid)
			r.Recognized = true
			holder = match.experiment
		}
		if r.State == record.Failed {
			continue
		}
		if match != nil {
			lacking[holder] = true
		}
		hasNew[file] = hasNew[file] || holder == 0
		if hasNew[file] {
			continue
		}
		if above := newest[file]; len(above) > 0 {
			holder = max(holder, above[len(above)-1])
		}
		newest[file] = append(newest[file], holder)
	}
	return slices.Sorted(maps.Keys(lacking)), nil
}

// row is the content of a result, or of a row without a rate.
type row struct {
	required string            // the values that every import of the row has
	optional map[string]string // the other values that it states, by name
}

// fileName is an optional value, because a row with a time is the same in any file.
const fileName = "file"

func (r *storedRows) rowOf(run *record.Run, settings map[string]string, s *record.Summary) row {
	optional := map[string]string{fileName: filepath.Base(run.Origin.Source)}
	required := []string{s.Op, strconv.FormatFloat(s.Throughput, 'g', -1, 64), strconv.FormatBool(run.State == record.Failed)}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		isPair := strings.Contains(name, ".") // a label or a parameter
		mayBeOmitted := r.restored[name] && imported.IsNone(settings[name])
		if isPair && !mayBeOmitted || name == "workload" {
			required = append(required, name, settings[name])
		} else {
			optional[name] = settings[name]
		}
	}
	if run.State == record.Failed && run.Threads == 1 { // a failed run does not record that the one thread is assumed
		delete(optional, "threads")
	}
	numbers := []int64{s.Ops, s.Errors, s.MeanNS, s.P50NS, s.P90NS, s.P95NS, s.P99NS, s.P999NS, s.MaxNS}
	for i, n := range numbers {
		if n != 0 {
			optional[strconv.Itoa(i)] = strconv.FormatInt(n, 10)
		}
	}
	return row{strings.Join(required, "\x00"), optional}
}

// digest covers the required values and the optional ones with the given names.
func (r row) digest(names []string) digest {
	text := []byte(r.required)
	for _, name := range names {
		text = append(text, "\x00"+name+"\x00"+r.optional[name]...)
	}
	return sha256.Sum256(text)
}

// storedRun is an archived run whose UID the import does not have.
type storedRun struct {
	uid        string
	experiment int64
	started    time.Time
	imported   time.Time
}

type storedRow struct {
	run *storedRun
	key digest
}

// storedRows indexes the earlier imports of the files.
type storedRows struct {
	restored map[string]bool         // the settings whose value "none" an import has omitted
	holders  map[string]int64        // the experiments, by the UIDs of their runs
	shapes   [][]string              // the distinct sets of names that rows have for their optional values
	runs     map[digest][]*storedRun // by row, in the order of the archive
	left     map[storedRow]int       // the number of such rows that no run of the import has matched
}

func (im Reimport) readStored(ctx context.Context, from *archive.Archive) (*storedRows, error) {
	restored, err := from.RestoredSettings(ctx)
	if err != nil {
		return nil, err
	}
	stored := &storedRows{restored: restored, holders: map[string]int64{}, runs: map[digest][]*storedRun{}, left: map[storedRow]int{}}
	var known map[string]bool
	shapes := map[string][]string{}
	byUID := map[string]*storedRun{}
	sameFlags := map[int64]bool{}
	err = from.EachImportedResult(ctx, im.fileNames(), im.times(), func(e *record.Experiment, r *record.Run, s *record.Summary) {
		if known == nil {
			known = im.uids()
		}
		if known[r.UID] {
			stored.holders[r.UID] = e.ID
			return
		}
		if _, seen := sameFlags[e.ID]; !seen {
			sameFlags[e.ID] = slices.Equal(readingFlags(e.Command), readingFlags(im.Command))
		}
		if !sameFlags[e.ID] || r.Origin == nil {
			return
		}
		if byUID[r.UID] == nil {
			byUID[r.UID] = &storedRun{uid: r.UID, experiment: e.ID, started: r.StartedAt, imported: e.CreatedAt}
		}
		run := byUID[r.UID]
		content := stored.rowOf(r, settingsOfStored(r, e), s)
		if content.optional["started"] != "" {
			delete(content.optional, fileName)
		}
		names := slices.Sorted(maps.Keys(content.optional))
		shapes[strings.Join(names, "\x00")] = names
		key := content.digest(names)
		stored.left[storedRow{run, key}]++
		stored.runs[key] = append(stored.runs[key], run)
	})
	for _, key := range slices.Sorted(maps.Keys(shapes)) {
		stored.shapes = append(stored.shapes, shapes[key])
	}
	return stored, err
}

func (im Reimport) times() (times []time.Time) {
	for i := range im.Runs {
		if !im.Runs[i].Undated {
			times = append(times, im.Runs[i].StartedAt)
		}
	}
	return times
}

func (im Reimport) uids() map[string]bool {
	uids := map[string]bool{}
	for i := range im.Runs {
		for _, uid := range uidsOf(&im.Runs[i]) {
			uids[uid] = true
		}
	}
	return uids
}

func uidsOf(r *archive.External) []string { return append([]string{r.UID, r.Copied}, r.Aliases...) }

// readingFlags returns the flags of a command that give values or meanings. A user who changes them wants other runs.
func readingFlags(command string) []string {
	flags := slices.DeleteFunc(nextcommand.SetValues(command), func(pair string) bool {
		name, _, _ := strings.Cut(strings.ReplaceAll(pair, "-", "_"), "=")
		return name == "latency_unit" || name == "decimal"
	})
	for _, pair := range nextcommand.ColumnMeanings(command) {
		if !strings.HasSuffix(pair, "=ignore") && !strings.Contains(pair, "=started_at:") {
			flags = append(flags, pair)
		}
	}
	slices.Sort(flags)
	return flags
}

// holderOf returns the experiment that has a run under one of its UIDs, or 0.
func (r *storedRows) holderOf(external *archive.External) (experiment int64) {
	for _, uid := range uidsOf(external) {
		experiment = max(experiment, r.holders[uid])
	}
	return experiment
}

// form is the digest of a row without some of its optional values, or with all of them.
type form struct {
	digest
	hasFewer bool
}

// formsOf returns the forms in which the archive has a row.
func (r *storedRows) formsOf(content row) (forms []form) {
	isUnstated := func(name string) bool { return content.optional[name] == "" }
	for _, names := range r.shapes {
		if slices.ContainsFunc(names, isUnstated) {
			continue
		}
		key := content.digest(names)
		omitted := len(content.optional) - len(names)
		if !slices.Contains(names, fileName) {
			omitted--
		}
		if len(r.runs[key]) > 0 {
			forms = append(forms, form{key, omitted > 0})
		}
	}
	return forms
}

// first returns the first run that still has a row, and that `isRecent` accepts.
func (r *storedRows) first(key digest, isRecent func(*storedRun) bool) *storedRun {
	runs := r.runs[key]
	for len(runs) > 0 && r.left[storedRow{runs[0], key}] == 0 {
		runs = runs[1:]
	}
	r.runs[key] = runs
	if len(runs) == 0 || !isRecent(runs[len(runs)-1]) {
		return nil
	}
	i := slices.IndexFunc(runs, func(run *storedRun) bool { return isRecent(run) && r.left[storedRow{run, key}] > 0 })
	if i < 0 {
		return nil
	}
	return runs[i]
}

// mayHold reports whether a stored run can have the rows of a new run. It may lack their time, but was not imported before
// they were measured.
func (run *storedRun) mayHold(r *archive.External) bool {
	return r.Undated || !r.StartedAt.After(run.imported) || r.StartedAt.Equal(run.started)
}

// takeResults returns the run that has all results of a new run, and lacks some of their values. Equal results prove nothing,
// because a load at a fixed rate has them every night.
func (r *storedRows) takeResults(external *archive.External) *storedRun {
	settings := settingsOfNew(external)
	var rows [][]form
	for i := range external.Summaries {
		forms := r.formsOf(r.rowOf(&external.Run, settings, &external.Summaries[i]))
		if len(forms) == 0 {
			return nil
		}
		rows = append(rows, forms)
	}
	tried := map[*storedRun]bool{}
	for _, f := range slices.Concat(rows...) {
		run := r.first(f.digest, func(run *storedRun) bool { return run.mayHold(external) })
		if run != nil && !tried[run] && r.take(run, rows) {
			return run
		}
		tried[run] = true
	}
	return nil
}

// take removes a form of each row from the run, provided that it has them all, and that one has fewer values.
func (r *storedRows) take(run *storedRun, rows [][]form) bool {
	taken := map[digest]int{}
	hasFewer := false
	for _, forms := range rows {
		i := slices.IndexFunc(forms, func(f form) bool { return r.left[storedRow{run, f.digest}] > taken[f.digest] })
		if i < 0 {
			return false
		}
		taken[forms[i].digest]++
		hasFewer = hasFewer || forms[i].hasFewer
	}
	if !hasFewer {
		return false
	}
	for key, n := range taken {
		r.left[storedRow{run, key}] -= n
	}
	return true
}

// takeFailure returns the failed run of a row without a rate. Without a time, only the results above the row tell one
// night's failure from the next, so the archive must have had them when it stored the failure. `newest` is as in Recognize.
func (r *storedRows) takeFailure(external *archive.External, newest []int64) *storedRun {
	isRecent := func(run *storedRun) bool { return run.mayHold(external) }
	if external.Undated {
		last := max(external.RunsAbove, 1) - 1
		if last >= len(newest) {
			return nil
		}
		isRecent = func(run *storedRun) bool { return run.experiment >= newest[last] }
	}
	failure := record.Summary{Op: external.WarningDetails[0].Ops[0]}
	for _, f := range r.formsOf(r.rowOf(&external.Run, settingsOfNew(external), &failure)) {
		run := r.first(f.digest, isRecent)
		if run != nil {
			r.left[storedRow{run, f.digest}]--
			return run
		}
	}
	return nil
}
