package exchange

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// missingResult is a row without a rate. It is archived as a failed run, so that gates can account for it.
type missingResult struct {
	run       *pendingRun
	line      int
	phase, op string
	written   [2]string // the phase and the operation before the workload completed them
	unstated  bool      // the rate is empty or unreadable, and not a stated 0

	uid       string // see collector.identifyFailed
	runsAbove int    // the number of runs that begin above the row
	retryLine int
}

func (t *csvTable) missingResults() []missingResult {
	if t == nil {
		return nil
	}
	return t.skipped.missing
}

// takeFailed records the setup and the operation of a row without a rate.
func (t *csvTable) takeFailed(row cells, unstated bool) error {
	in := &cellReader{collector: t.collector, row: row}
	phase, op := in.name("phase"), in.name("op")
	parts := []record.Summary{{Phase: cmp.Or(phase, op), Op: cmp.Or(op, phase), Warmup: in.boolean("warmup")}}
	if group := in.name(groupColumn.name); group != "" {
		parts[0].Op = group + "/" + parts[0].Op
	}
	r, err := in.run()
	if err != nil || parts[0].Warmup {
		return err
	}
	content, err := json.Marshal(r.Account)
	if err != nil {
		return err
	}
	m := missingResult{line: t.line, written: [2]string{parts[0].Phase, parts[0].Op}, runsAbove: len(t.runs), unstated: unstated}
	r.UID = uidOf(fmt.Appendf(content, " skipped %q %q", parts[0].Phase, parts[0].Op), 1)
	if r.Load.Version > 0 {
		imported.CompletePhases(r.Load, r.Params, parts) // an unknown operation keeps its name
	}
	m.phase, m.op = parts[0].Phase, parts[0].Op
	m.run, _, err = t.compact(*r)
	t.skipped.missing = append(t.skipped.missing, m)
	return err
}

// resultRowAt is a row that has a result.
type resultRowAt struct {
	line    int
	run     *pendingRun
	summary *record.Summary
}

// resultRows returns the results in the order of the file.
func (c *collector) resultRows() (rows []resultRowAt) {
	for _, r := range c.runs {
		for i, line := range r.lines {
			rows = append(rows, resultRowAt{line, r, &r.Summaries[i]})
		}
	}
	slices.SortFunc(rows, func(a, b resultRowAt) int { return cmp.Compare(a.line, b.line) })
	return rows
}

// identifyFailed gives each row without a rate a UID that stays the same when the file grows, and drops the rows that only
// repeat a failure. Call it before the runs are identified.
func (c *collector) identifyFailed() error {
	missing := c.table.missingResults()
	if len(missing) == 0 {
		return nil
	}
	rows := c.resultRows()
	identifyDated(missing, rows)
	err := identifyUndated(missing, rows)
	unstated := map[string]bool{}
	for _, m := range missing {
		unstated[m.uid] = unstated[m.uid] || m.unstated
	}
	for i, m := range missing { // the row that is kept stands for its repeats
		missing[i].unstated = unstated[m.uid]
	}
	seen := map[string]bool{}
	c.table.skipped.missing = slices.DeleteFunc(missing, func(m missingResult) bool {
		isRepeat := seen[m.uid]
		seen[m.uid] = true
		return isRepeat
	})
	return err
}

// attempt identifies the rows of one setup and operation that have the same time.
type attempt struct {
	common       *importedRun
	setup, build string
	phase, op    string
}

// attemptsOf returns the attempt of a row, first with its version and labels, and then without them.
func attemptsOf(r *pendingRun, phase, op string) [2]attempt {
	anyBuild := attempt{common: r.common, setup: fmt.Sprintln(r.StartedAt.UnixNano(), r.Threads, r.Params), phase: phase, op: op}
	own := anyBuild
	own.build = fmt.Sprintln(r.StoreVersion, r.Labels)
	return [2]attempt{own, anyBuild}
}

// isOldestFirst reports whether the times of a file show that it is in chronological order. Otherwise the order of the rows
// that have the same time is unknown.
func isOldestFirst(missing []missingResult, rows []resultRowAt) bool {
	all := slices.Clone(rows)
	for _, m := range missing {
		all = append(all, resultRowAt{m.line, m.run, &record.Summary{Phase: m.written[0], Op: m.written[1]}})
	}
	slices.SortFunc(all, func(a, b resultRowAt) int { return cmp.Compare(a.line, b.line) })
	above := map[attempt]time.Time{} // a file may be sorted by setup first
	rises := false
	for _, r := range all {
		series := attempt{common: r.run.common, setup: fmt.Sprintln(r.run.Threads, r.run.Params), phase: r.summary.Phase, op: r.summary.Op}
		if r.run.StartedAt.IsZero() {
			continue
		}
		last, known := above[series]
		if r.run.StartedAt.Before(last) {
			return false
		}
		rises = rises || known && r.run.StartedAt.After(last)
		above[series] = r.run.StartedAt
	}
	return rises
}

// identifyDated also finds the retries that only the order of the rows shows. A failure after a retry is a new one.
func identifyDated(missing []missingResult, rows []resultRowAt) {
	lines := map[attempt][]int{}
	for _, r := range rows {
		if r.run.StartedAt.IsZero() {
			continue
		}
		for _, a := range attemptsOf(r.run, r.summary.Phase, r.summary.Op) {
			lines[a] = append(lines[a], r.line)
		}
	}
	isOrdered := isOldestFirst(missing, rows)
	firstAbove := map[string]int{} // by UID, the number of results above the first failure
	for i := range missing {
		m := &missing[i]
		if m.run.StartedAt.IsZero() {
			continue
		}
		attempts := attemptsOf(m.run, m.written[0], m.written[1])
		results := lines[attempts[0]]
		if results == nil {
			results = lines[attempts[1]]
		}
		above, _ := slices.BinarySearch(results, m.line)
		if isOrdered && above < len(results) {
			m.retryLine = results[above]
		}
		m.uid = m.run.UID
		first, failedBefore := firstAbove[m.uid]
		if !failedBefore {
			firstAbove[m.uid] = above
		} else if above > first {
			m.uid = uidOf([]byte(m.uid), above)
		}
	}
}

// identifyUndated derives a UID from the results above a row, because nothing else tells one night's failure from the next.
// If there are none, the first result of the file takes their place.
func identifyUndated(missing []missingResult, rows []resultRowAt) error {
	digest := sha256.New()
	encoder := json.NewEncoder(digest)
	next := 0
	for i := range missing {
		m := &missing[i]
		if !m.run.StartedAt.IsZero() {
			continue
		}
		for ; next < len(rows) && (next == 0 || rows[next].line < m.line); next++ {
			r := rows[next]
			err := errors.Join(encoder.Encode(&r.run.common.Account), encoder.Encode(&r.run.particulars), encoder.Encode(r.summary))
			if err != nil {
				return err
			}
		}
		// A failure above the first result differs from one below it.
		m.uid = uidOf(digest.Sum([]byte(m.run.UID)), min(m.runsAbove, 1))
	}
	return nil
}

// appendFailed appends a run for each missing result.
func (c *collector) appendFailed(runs []archive.External, origin record.Origin) []archive.External {
	source := map[string]string{"source": c.file}
	missing := c.table.missingResults()
	for i, m := range missing {
		missing[i].run = nil // frees its memory
		r := m.run.expand()
		w := warning.ResultSkipped.New(warning.ID("line", m.line), warning.String("source", c.file), warning.Ops(m.op))
		w.Phase = m.phase
		if c.isMix(r) {
			w.Phase = mixPhase
		}
		w.Strings = source // shared by all runs
		if m.retryLine > 0 {
			w.Numbers[warning.RetryLine] = float64(m.retryLine)
		}
		if m.unstated {
			w.Numbers[warning.UnstatedRate] = 1
		}
		r.Warnings = nil
		warning.Add(&r.Run, w)
		if c.isMix(r) {
			warning.Add(&r.Run, warning.ImportedMix.New())
		}
		if r.threadsUnknown {
			warning.Add(&r.Run, warning.ThreadsUnknown.New())
		}
		r.State = record.Failed
		r.Error = w.Message
		r.Labels = c.masker.Labels(r.Labels)
		if r.StartedAt.IsZero() {
			r.Undated = true
			r.StartedAt = c.now
		}
		r.UID = m.uid
		r.RunsAbove = m.runsAbove
		r.StartedAt = distinctFromDate(r.StartedAt)
		r.EndedAt = r.StartedAt
		r.Origin = cmp.Or(r.Origin, &origin)
		runs = append(runs, r.External)
	}
	return runs
}
