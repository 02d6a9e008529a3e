package archive

import (
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Runs returns the runs with the given ids, or all runs, ordered by id. A run whose
// process has died is returned as interrupted even if the file still marks it as running.
// Equal JSON documents share memory between runs, so the caller must not modify the
// documents.
func (a *Archive) Runs(ctx context.Context, ids ...int64) ([]record.Run, error) {
	return readIntact(ctx, a, ids, a.readRuns)
}

// readRuns is like Runs, but fails if any run is corrupt.
func (a *Archive) readRuns(ctx context.Context, ids ...int64) ([]record.Run, error) {
	const doing = "read runs"
	_, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	found, err := a.runs(ctx, doing, whereIn("id", ids)+" order by id", values(ids))
	if err != nil {
		return nil, err
	}
	return found, check(len(found))
}

// RunsOf returns the runs of an experiment, in the order in which they were
// executed.
func (a *Archive) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	doing := fmt.Sprintf("read the runs of experiment %d", experiment)
	var before, after int
	query := countRuns + " where experiment = ?"
	if err := a.reader.QueryRowContext(ctx, query, experiment).Scan(&before); err != nil {
		return nil, explain(a.path, doing, err)
	}
	// The + avoids the index that countRuns uses. An experiment's runs lie close together, so any
	// that the index has lost are within the margin around the others.
	scanned := "main.runs"
	if a.schema >= indexedSchema {
		scanned += " indexed by runs_keys" // it is much smaller than the table
	}
	found, err := a.runs(ctx, doing, `where +experiment = ?1 and id in (select id from `+scanned+` where +experiment = ?1 and id between
		coalesce((select min(id) from main.runs where experiment = ?1) - 1000, 0) and
		coalesce((select max(id) from main.runs where experiment = ?1) + 1000, 1 << 62)) order by id`, []any{experiment})
	if err != nil {
		return nil, err
	}
	if err := a.reader.QueryRowContext(ctx, query, experiment).Scan(&after); err != nil {
		return nil, explain(a.path, doing, err)
	}
	if n := len(found); n < before || n > after {
		return nil, a.disagree(doing, "only %d of %d runs are readable", n, after)
	}
	return found, nil
}

// Run returns one run, or ErrNoRun.
func (a *Archive) Run(ctx context.Context, id int64) (record.Run, error) {
	found, err := a.Runs(ctx, id)
	if err != nil {
		return record.Run{}, err
	}
	if len(found) == 0 {
		return record.Run{}, &archiveError{
			text:  fmt.Sprintf("no run %d in archive %s; `benchctl runs` lists the available ones", id, a.path),
			kinds: []error{ErrNoRun},
		}
	}
	return found[0], nil
}

func (a *Archive) runs(ctx context.Context, doing, rest string, args []any) ([]record.Run, error) {
	var found list[record.Run]
	mask := newMasker(new(secret.Set))
	err := runTable.each(ctx, a.reader, rest, args, func(r *archivedRun) error {
		if r.State == record.Running {
			dead, err := a.gone(ctx, r.owner)
			if err != nil {
				return fmt.Errorf("run %d: %w", r.ID, err)
			}
			if dead {
				r.State, r.Error = record.Interrupted, orphaned
			}
		}
		mask.run(&r.Run)
		clearUnknownThreads(&r.Run)
		warning.RegradeRun(&r.Run)
		found.add(r.Run)
		return nil
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	runs := found.all()
	err = a.maskPassedOn(ctx, runs)
	if err != nil {
		return nil, err
	}
	return runs, a.rewordCleanups(ctx, runs)
}

// Experiment returns one experiment, or ErrNoExperiment.
func (a *Archive) Experiment(ctx context.Context, id int64) (record.Experiment, error) {
	found, err := a.Experiments(ctx, id)
	switch {
	case err != nil:
		return record.Experiment{}, err
	case len(found) == 0:
		return record.Experiment{}, a.noExperiment(id)
	}
	return found[0], nil
}

// Experiments returns the experiments with the given ids, or all of them, in
// the order of their ids.
func (a *Archive) Experiments(ctx context.Context, ids ...int64) ([]record.Experiment, error) {
	notes, err := a.Notes(ctx, ids...)
	if err != nil {
		return nil, err
	}
	var found list[record.Experiment]
	mask := newMasker(new(secret.Set))
	err = experimentTable.each(ctx, a.reader, whereIn("id", ids)+" order by id", values(ids), func(e *archivedExperiment) error {
		if err := e.includeExtension(); err != nil {
			return err
		}
		mask.experiment(&e.Experiment)
		e.Note = notes[e.ID]
		found.add(e.Experiment)
		return nil
	})
	return found.all(), explain(a.path, "read experiments", err)
}

func (a *Archive) noExperiment(id int64) error {
	return &archiveError{
		text:  fmt.Sprintf("no experiment %d in archive %s; `benchctl experiments` lists the available ones", id, a.path),
		kinds: []error{ErrNoExperiment},
	}
}

// Offered returns the offered load of the measured open-loop phases, by run id and phase
// name. With no ids, it covers all runs.
func (a *Archive) Offered(ctx context.Context, ids ...int64) (map[int64]map[string]record.Offered, error) {
	found := map[int64]map[string]record.Offered{}
	err := phaseTable.each(ctx, a.reader, whereInAnd("run_id", ids)+" offered_rate is not null and not warmup", values(ids), func(p *record.Phase) error {
		if found[p.RunID] == nil {
			found[p.RunID] = map[string]record.Offered{}
		}
		found[p.RunID][p.Name] = *p.Offered
		return nil
	})
	return found, explain(a.path, "read offered rates", err)
}

// Environments returns the environments with the given ids, or all of them, ordered by id.
func (a *Archive) Environments(ctx context.Context, ids ...int64) ([]record.Environment, error) {
	return read(ctx, a, "read environments", environmentTable, whereIn("id", ids)+" order by id", ids)
}

// EnvironmentOf returns the environment with the given id.
func (a *Archive) EnvironmentOf(ctx context.Context, id int64) (record.Environment, error) {
	found, err := a.Environments(ctx, id)
	if err == nil && len(found) == 0 {
		err = a.disagree("read environments", "environment %d is missing", id)
	}
	if err != nil {
		return record.Environment{}, err
	}
	return found[0], nil
}

// Workloads returns all archived workloads, ordered by name and version. Each has the text with which it was first archived.
func (a *Archive) Workloads(ctx context.Context) ([]record.Workload, error) {
	const doing = "read workloads"
	found, err := read(ctx, a, doing, workloadTable, "order by name, version, sha256", nil)
	if err != nil {
		return nil, err
	}
	// The table is small and append-only, so it is always checked.
	return found, a.sound(ctx, doing, "workloads")
}

// Phases returns the phases of the given runs, or of all runs, in execution order.
func (a *Archive) Phases(ctx context.Context, ids ...int64) ([]record.Phase, error) {
	phases, err := read(ctx, a, "read phases", phaseTable, whereIn("run_id", ids)+" order by run_id, phase", ids)
	if err != nil {
		return nil, err
	}
	groups, err := a.Groups(ctx, ids...)
	for i := range phases {
		phases[i].Groups = groups[phases[i].RunID][phases[i].Name]
	}
	return phases, err
}

// summaryOrder sorts by run and then in insertion order, which is by phase and operation.
const summaryOrder = " order by run_id, rowid"

// Summaries returns the summaries of the given runs, or of all runs, ordered by run, phase
// and operation. It omits the histograms.
func (a *Archive) Summaries(ctx context.Context, ids ...int64) ([]record.Summary, error) {
	return readIntact(ctx, a, ids, a.readSummaries)
}

func (a *Archive) readSummaries(ctx context.Context, ids ...int64) ([]record.Summary, error) {
	const doing = "read summaries"
	said, err := a.counts(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	found, err := read(ctx, a, doing, figureTable, whereIn("run_id", ids)+summaryOrder, ids)
	if err != nil {
		return nil, err
	}
	for i := range found {
		if err := plausible(&found[i]); err != nil {
			return nil, explain(a.path, doing, err)
		}
	}
	if err := a.agree(ctx, doing, said, operations(found), all); err != nil {
		return nil, err
	}
	return a.omitCleanups(ctx, ids, found)
}

// Histograms calls take for each summary of the given runs, or of all runs, in the same
// order as Summaries. The summaries include their histograms.
func (a *Archive) Histograms(ctx context.Context, take func(record.Summary) error, ids ...int64) error {
	return a.histograms(ctx, summaryTable, take, ids)
}

func (a *Archive) histograms(ctx context.Context, from table[record.Summary], take func(record.Summary) error, ids []int64) error {
	var takeErr error
	err := from.each(ctx, a.reader, whereIn("run_id", ids)+summaryOrder, values(ids), func(s *record.Summary) error {
		takeErr = take(*s)
		return takeErr
	})
	if takeErr != nil {
		return takeErr
	}
	return explain(a.path, "read histograms", err)
}

// Histogram decodes the latency histogram of a summary from Histograms. Values are in
// nanoseconds, have three significant digits and are capped at one hour.
func Histogram(s record.Summary) (*hdrhistogram.Histogram, error) {
	h, err := hdrhistogram.Decode([]byte(base64.StdEncoding.EncodeToString(s.HDR)))
	if err != nil {
		return nil, archiveErrorf(ErrDamaged, "histogram of run %d, phase %s, %s: %v", s.RunID, s.Phase, s.Op, err)
	}
	return h, nil
}

// ThreadSeconds returns the per-second results of each thread of the given runs, or of all
// runs.
func (a *Archive) ThreadSeconds(ctx context.Context, ids ...int64) ([]record.ThreadSecond, error) {
	const doing = "read thread-seconds"
	said, err := a.counts(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	found, err := read(ctx, a, doing, threadSecondTable, whereIn("run_id", ids)+" order by run_id, phase, thread, op, second", ids)
	if err != nil {
		return nil, err
	}
	sums := map[int64]int64{}
	for i := range found {
		sums[found[i].RunID] += found[i].Ops + found[i].Errors
	}
	for run, c := range said {
		if c.all > 0 && sums[run] != c.all { // the count is 0 while a run is in progress
			return nil, a.disagree(doing, "run %d has %d samples, but its per-second rows add up to %d", run, c.all, sums[run])
		}
	}
	return found, nil
}

// NodeSeconds returns the per-second resource usage of a run's processes.
func (a *Archive) NodeSeconds(ctx context.Context, id int64) ([]record.NodeSecond, error) {
	const doing = "read node-seconds"
	found, err := read(ctx, a, doing, nodeSecondTable, "where run_id = ? order by node, second", []int64{id})
	if err != nil {
		return nil, err
	}
	err = a.clearUncountedWrites(ctx, id, found)
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "node_seconds")
}

// Processes returns the total resource usage of each process of a run, ordered by name.
func (a *Archive) Processes(ctx context.Context, id int64) ([]record.Process, error) {
	const doing = "read the processes of a run"
	found, err := read(ctx, a, doing, processTable, "where run_id = ? group by node order by node", []int64{id})
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "node_seconds")
}

var processTable = table[record.Process]{"node_seconds", []column[record.Process]{
	{"node", func(p *record.Process) any { return &p.Name }},
	{"sum(seconds)", func(p *record.Process) any { return &p.Seconds }},
	{"sum(cpu_seconds)", func(p *record.Process) any { return &p.CPUSeconds }},
	{"max(rss_bytes)", func(p *record.Process) any { return &p.MaxRSSBytes }},
	{"sum(read_bytes)", func(p *record.Process) any { return &p.ReadBytes }},
	{"sum(written_bytes)", func(p *record.Process) any { return &p.WrittenBytes }},
	{"sum(handed_bytes)", func(p *record.Process) any { return &p.HandedBytes }},
	{"sum(sent_bytes)", func(p *record.Process) any { return &p.SentBytes }},
	{"sum(received_bytes)", func(p *record.Process) any { return &p.ReceivedBytes }},
}}

// Events returns a run's events in chronological order.
func (a *Archive) Events(ctx context.Context, id int64) ([]record.Event, error) {
	const doing = "read events"
	found, err := read(ctx, a, doing, eventTable, "where run_id = ? order by at_ns, id", []int64{id})
	if err == nil {
		err = hideIn(ctx, a, found, func(e *record.Event) (int64, *string) { return e.RunID, &e.Detail })
	}
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "events")
}

// Faults returns the injected faults of the given runs, or of all runs, ordered by run and
// fault number.
func (a *Archive) Faults(ctx context.Context, ids ...int64) ([]record.Fault, error) {
	faults, err := a.storedFaults(ctx, ids...)
	if err != nil {
		return nil, err
	}
	return faults, a.convertFaults(ctx, ids, faults)
}

func (a *Archive) storedFaults(ctx context.Context, ids ...int64) ([]record.Fault, error) {
	const doing = "read faults"
	found, err := read(ctx, a, doing, faultTable, whereIn("run_id", ids)+" order by run_id, fault", ids)
	if err != nil {
		return nil, err
	}
	err = a.markHeld(ctx, ids, found)
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "faults")
}

// Hosts returns the host of each process of the given runs, or of all runs, ordered by run
// and process.
func (a *Archive) Hosts(ctx context.Context, ids ...int64) ([]record.Host, error) {
	const doing = "read hosts"
	found, err := read(ctx, a, doing, hostTable, whereIn("run_id", ids)+" order by run_id, process", ids)
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "hosts")
}

// Clocks returns the clock offset bounds of the load generators of the given runs, or of
// all runs, ordered by run, process and time.
func (a *Archive) Clocks(ctx context.Context, ids ...int64) ([]record.Clock, error) {
	const doing = "read clocks"
	found, err := read(ctx, a, doing, clockTable, whereIn("run_id", ids)+" order by run_id, process, at_ns", ids)
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "clocks")
}

// Verdicts returns the verification results of the given runs, or of all runs, ordered by
// run, phase and property.
func (a *Archive) Verdicts(ctx context.Context, ids ...int64) ([]record.Verdict, error) {
	const doing = "read verdicts"
	found, err := read(ctx, a, doing, verdictTable, whereIn("run_id", ids)+` order by run_id,
		(select p.phase from phases p where p.run_id = verdicts.run_id and p.name = verdicts.phase), property`, ids)
	if err != nil {
		return nil, err
	}
	if err := a.soundIfSmall(ctx, doing, "phases"); err != nil { // the order depends on this table's index
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "verdicts")
}

// read returns the rows of a table that match `rest`, the SQL text after the FROM clause.
// `ids` is the query's parameter.
func read[T any](ctx context.Context, a *Archive, doing string, from table[T], rest string, ids []int64) ([]T, error) {
	var found list[T]
	err := from.each(ctx, a.reader, rest, values(ids), func(t *T) error {
		found.add(*t)
		return nil
	})
	return found.all(), explain(a.path, doing, err)
}

func collect[T any](rows *sql.Rows, scan func(*T) error) ([]T, error) {
	var found list[T]
	err := found.collect(rows, scan)
	return found.all(), err
}

// whereIn returns a WHERE clause that restricts a column to the given ids, or "" if there
// are no ids.
func whereIn(column string, ids []int64) string {
	if len(ids) == 0 {
		return ""
	}
	return " where " + column + " in (select value from json_each(?))"
}

// values encodes ids as the query parameter for [whereIn]. Several ids become a JSON array.
// A single id becomes an integer, which is valid JSON and also works with "= ?".
func values(ids []int64) []any {
	if len(ids) == 0 {
		return nil
	}
	if len(ids) == 1 {
		return []any{ids[0]}
	}
	document, err := json.Marshal(ids)
	if err != nil {
		panic(fmt.Sprintf("archive: encode ids: %v", err)) // encoding integers cannot fail
	}
	return []any{string(document)}
}

// whereInAnd is like [whereIn], but the caller must append another condition to the result.
func whereInAnd(column string, ids []int64) string {
	if len(ids) == 0 {
		return " where"
	}
	return whereIn(column, ids) + " and"
}
