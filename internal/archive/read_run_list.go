package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Lines returns the run list entries of the given runs, or of all runs, ordered by id.
func (a *Archive) Lines(ctx context.Context, ids ...int64) ([]record.Line, error) {
	lines, err := a.RunList(ctx, ids...)
	if err != nil {
		return nil, err
	}
	return slices.Collect(lines), nil
}

// RunList is like [Archive.Lines], in a third of the memory. The sequence can be used repeatedly.
func (a *Archive) RunList(ctx context.Context, ids ...int64) (iter.Seq[record.Line], error) {
	entries, err := readIntact(ctx, a, ids, a.readEntries)
	if err != nil {
		return nil, err
	}
	return func(yield func(record.Line) bool) {
		for i := range entries {
			e := &entries[i]
			l := *e.shared
			l.ID, l.Experiment, l.StartedAt, l.Ops, l.Errors = e.id, e.experiment, time.UnixMilli(e.started).UTC(), e.ops, e.errors
			l.Invalid = l.Invalid || e.mostlyFailed
			l.Verified = verdictOrder[e.verdict].InAll(l.State)
			if l.State == record.Complete {
				l.Throughput, l.WorstP99 = e.throughput, time.Duration(e.p99)
			}
			if !yield(l) {
				return
			}
		}
	}, nil
}

// listEntry is a compact record.Line.
type listEntry struct {
	id, experiment, started int64
	ops, errors, p99        int64
	throughput              float64
	shared                  *record.Line // the other fields
	verdict                 uint8        // an index in verdictOrder
	mostlyFailed            bool         // the failed operations invalidate one of its results
}

func (a *Archive) readEntries(ctx context.Context, ids ...int64) ([]listEntry, error) {
	const doing = "list runs"
	before, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	c, err := a.readCleanups(ctx, ids)
	if err != nil {
		return nil, err
	}
	// Read the runs first, so that a run that ends meanwhile is not listed as complete without results.
	entries, err := a.entriesWithoutResults(ctx, ids, before, c)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	if err := check(len(entries)); err != nil {
		return nil, err
	}
	if err := a.maskPassedOnInList(ctx, entries, ids); err != nil {
		return nil, err
	}
	if err := a.addOperations(ctx, doing, entries, ids, c); err != nil {
		return nil, err
	}
	find := entryFinder(entries)
	return entries, a.eachVerdict(ctx, doing, ids, func(run int64, verdict int) {
		if i := find(run); i >= 0 {
			entries[i].verdict = max(entries[i].verdict, uint8(verdict))
		}
	})
}

// entriesWithoutResults reads the fields of the runs table.
func (a *Archive) entriesWithoutResults(ctx context.Context, ids []int64, expected int, c cleanups) ([]listEntry, error) {
	columns := `id, experiment, started_at, case state when 'running' then owner else '' end, state, store, nodes, coalesce(` + knownThreads + `, 0),
		workload, workload_version, coalesce(origin ->> '$.kind', ''), warnings, params, labels, setup, ` + c.anyInvalidWarning()
	var common commonFields
	var e listEntry
	var started time.Time
	var owner string
	var invalid int64 // 0 or 1
	var warnings []json.RawMessage
	fields := []any{&e.id, &e.experiment, moment{&started}, &owner, &common.state, &common.store, &common.nodes, &common.threads,
		&common.workload, &common.version, &common.origin, sharedIn(&warnings), sharedIn(&common.params), sharedIn(&common.labels), sharedIn(&common.setup),
		&invalid}
	found, shared := listWithCapacity[listEntry](expected), map[commonFields]*record.Line{}
	err := eachRow(ctx, a.reader, "select "+columns+" from runs r"+whereIn("id", ids)+" order by id", values(ids), fields, func() error {
		common.uncounted = owner != ""
		if common.uncounted {
			if err := a.settled(ctx, e.id, owner, &common.state); err != nil {
				return err
			}
		}
		e.started, common.warnings = started.UnixMilli(), len(warnings)
		common.invalid = invalid != 0
		e.shared = shared[common]
		if e.shared == nil {
			e.shared = common.line()
			shared[common] = e.shared
		}
		found.add(e)
		return nil
	})
	return found.all(), err
}

// commonFields holds the fields of a record.Line that many runs share. Equal documents have the
// same pointer.
type commonFields struct {
	state                             record.State
	origin                            record.OriginKind
	store, workload                   string
	nodes, threads, version, warnings int
	params, labels                    *labelSet
	setup                             *listedSetup
	uncounted, invalid                bool
}

// listedSetup is the part of a run's setup that the run list shows.
type listedSetup struct {
	Options, Env *settings
	dimensions   map[string]string
}

func (s *listedSetup) UnmarshalJSON(document []byte) error {
	var setup struct {
		driver.Setup
		Options *settings `json:"options"`
		Env     *settings `json:"env"`
	}
	err := json.Unmarshal(document, &setup)
	*s = listedSetup{Options: setup.Options, Env: setup.Env, dimensions: dimension.Values(&setup.Setup)}
	return err
}

func (c commonFields) line() *record.Line {
	l := &record.Line{
		State: c.state, Origin: c.origin, Store: c.store, Workload: c.workload, Nodes: c.nodes, Threads: c.threads, WorkloadVersion: c.version,
		Warnings: c.warnings, Uncounted: c.uncounted, Params: c.params.orEmpty(), Labels: c.labels.orEmpty(),
		Invalid: c.invalid,
	}
	if c.setup != nil {
		l.Options, l.Env = c.setup.Options.orEmpty(), c.setup.Env.orEmpty()
		l.Dimensions = c.setup.dimensions
	}
	return l
}

// addOperations adds up the summaries of each entry, and checks the sums against the phases.
func (a *Archive) addOperations(ctx context.Context, doing string, entries []listEntry, ids []int64, c cleanups) error {
	find := entryFinder(entries)
	var s record.Summary
	var totals runTotals
	var previous int64
	var uncounted, isCleanup, failed int64 // 0 or 1
	omitted := map[int64]int64{}           // samples, by run
	p99 := figureTable.only("p99_ns")
	fields := append([]any{&s.RunID, &s.Phase, &uncounted, &isCleanup, &failed, &s.Ops, &s.Errors, &s.Seconds, &s.Throughput}, p99.fields(&s)...)
	query := "select run_id, phase, " + isUncounted + ", not (1" + c.unless("run_id", "phase", "''", "op") + "), " + c.anyGroupMostlyFailed() +
		", ops, errors, seconds, throughput, " + p99.names() + measuredSummaries(ids) + " order by run_id"
	err := eachRow(ctx, a.reader, query, values(ids), fields, func() error {
		if s.RunID != previous {
			previous = s.RunID
			totals.reset()
		}
		requests := s.Ops
		if isCleanup != 0 {
			omitted[s.RunID] += s.Ops + s.Errors
			return plausible(&s)
		}
		if uncounted != 0 {
			omitted[s.RunID] += s.Ops
			requests = 0
			totals.addLatency(&s)
		} else {
			totals.add(&s)
		}
		if i := find(s.RunID); i >= 0 {
			e := &entries[i]
			e.ops += requests
			e.errors += s.Errors
			e.mostlyFailed = e.mostlyFailed || failed != 0
			e.throughput, e.p99 = totals.throughput(), totals.worstP99()
		}
		return plausible(&s)
	})
	if err != nil {
		return explain(a.path, doing, err)
	}
	said := make([]counted, len(entries))
	err = a.countPhases(ctx, doing, ids, func(run int64) *counted {
		if i := find(run); i >= 0 {
			return &said[i]
		}
		return nil
	})
	for i := 0; err == nil && i < len(entries); i++ {
		e, c := &entries[i], said[i]
		err = a.noPhaseMissing(doing, e.id, c)
		suspect := c.phases == 0 || c.measured != e.ops+e.errors+omitted[e.id]
		if err == nil && suspect {
			err = a.agreed(ctx, doing, e.id)
		}
	}
	return err
}

// entryFinder returns a function that finds the index of a run's entry, or -1. It is fastest for
// ascending ids.
func entryFinder(entries []listEntry) func(id int64) int {
	at := 0
	return func(id int64) int {
		for _, i := range [...]int{at, at + 1} {
			if i < len(entries) && entries[i].id == id {
				at = i
				return i
			}
		}
		i, found := slices.BinarySearchFunc(entries, id, func(e listEntry, id int64) int { return cmp.Compare(e.id, id) })
		at = i
		if !found {
			return -1
		}
		return i
	}
}

// settings is a JSON object of strings, whose secrets are masked when it is decoded.
type settings map[string]string

func (s *settings) UnmarshalJSON(document []byte) error {
	var object map[string]string
	err := json.Unmarshal(document, &object)
	*s = (*secret.Set)(nil).Values(object)
	return err
}

// labelSet is like settings for labels and parameters.
type labelSet settings

func (s *labelSet) UnmarshalJSON(document []byte) error {
	var object map[string]string
	err := json.Unmarshal(document, &object)
	*s = (*secret.Set)(nil).Labels(object)
	return err
}

func (s *labelSet) orEmpty() map[string]string { return (*settings)(s).orEmpty() }

func (s *settings) orEmpty() map[string]string {
	if s == nil {
		return map[string]string{}
	}
	return *s
}

// verdictOrder lists verdicts from the least to the most severe.
var verdictOrder = []record.Result{"", record.Held, record.Undecided, record.Violated}

// Verified returns the worst verdict of each of the given runs, or of all runs. It omits
// runs that have no verdicts.
func (a *Archive) Verified(ctx context.Context, ids ...int64) (map[int64]record.Result, error) {
	const doing = "read verdicts"
	runs, err := a.expectedRuns(ctx, ids)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found := make(map[int64]record.Result, runs)
	return found, a.eachVerdict(ctx, doing, ids, func(run int64, verdict int) {
		found[run] = verdictOrder[max(verdict, slices.Index(verdictOrder, found[run]))]
	})
}

// eachVerdict passes each verdict as an index in verdictOrder.
func (a *Archive) eachVerdict(ctx context.Context, doing string, ids []int64, take func(run int64, verdict int)) error {
	var run int64
	var result record.Result
	err := eachRow(ctx, a.reader, "select run_id, result from verdicts"+whereIn("run_id", ids), values(ids), []any{&run, &result}, func() error {
		verdict := slices.Index(verdictOrder, result)
		if verdict < 1 { // index 0 stands for no verdict
			return unreadablef("run %d has the unknown verdict %q", run, result)
		}
		take(run, verdict)
		return nil
	})
	if err != nil {
		return explain(a.path, doing, err)
	}
	return a.soundIfSmall(ctx, doing, "verdicts")
}
