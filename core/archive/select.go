package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/importrenames"
	"github.com/benchctl/benchctl/internal/execution/optiondefaults"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/values/transport"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// keyColumns maps selection keys to SQL expressions. Keys for a single column of the runs
// table are defined in runColumns. Keys for parameters, options, variables and labels are
// defined in keyDocuments.
var keyColumns = withRunKeys(withDimensions(map[string]string{
	"durability": `case when ` + warned(warning.DurabilityContradicted) + ` or instr(r.guarantees, '` + unchecked + `') and r.guarantees ->> '$.durability' = 'fsync' then 'not-known'
		else coalesce(r.guarantees ->> '$.durability', 'not-known') end`,
	"held-by": `case when ` + warned(warning.ReplicationContradicted) + ` then 'not-known'
		else coalesce(r.guarantees ->> '$.held_by', iif(r.guarantees ->> '$.durability' is null, 'not-known', 'majority')) end`,
	"hosts":              "(select group_concat(value, ',') from json_each(r.setup, '$.hosts'))",
	"endpoints":          "(select group_concat(value, ',') from (select value from json_each(r.setup, '$.endpoints') where r.setup ->> '$.external' order by value))",
	"paired":             "iif(r.setup ->> '$.paired', 'true', 'false')",
	"profile":            "coalesce((select group_concat(value, '+') from json_each(r.setup, '$.profile')), 'none')",
	"without":            "(select group_concat(value, '+') from json_each(r.setup, '$.without'))",
	"promised":           "coalesce(nullif(r.guarantees ->> '$.reads', ''), r.setup ->> '$.reads')",
	"machine":            controllerNumber, // see withTestbeds
	"controller":         controllerNumber,
	"filesystem":         "case when r.fsync_ns > 0 or r.origin is not null then (select nullif(e.filesystem, '') from environments e where e.id = r.environment) end",
	transport.SharingKey: "coalesce(nullif(" + givenConnections + ", ''), '" + transport.NoSharing + "')",
	"phase":              "s.phase",
	"op":                 "s.op",
	"group":              "g.client_group",
	"invalid":            "iif(iif(s.warmup, " + hasInvalidResult + ", " + invalidResult + "), 'true', 'false')",
	"fault": `(select group_concat(kind, ' ') from
		(select distinct coalesce(action || ':' || target, action) as kind from faults where run_id = r.id order by kind))`,

	"stored-phase": "s.phase", // unlike "phase", it is never renamed
}))

const givenConnections = "r.setup ->> '$.options." + driver.OptionConnections + "'"

// controllerNumber is the SQL expression for the number of the machine that ran benchctl.
const controllerNumber = `(select min(same.id) from environments e join environments same
	using (cpu, cores, memory_bytes, kernel, os, virtualization, clock_source, cpu_limit, memory_limit_bytes) where e.id = r.environment)`

// withDimensions adds the expressions that read each dimension from a run's setup.
func withDimensions(columns map[string]string) map[string]string {
	for _, d := range dimension.All {
		path := "'$." + d.Field() + "'"
		columns[d.Key] = "r.setup ->> " + path
		if d.Implied {
			columns[d.Key] = "coalesce(" + columns[d.Key] + ", '" + d.Default + "')"
		}
		if d.Arity == dimension.Joined {
			columns[d.Key] = "(select group_concat(value, ',') from json_each(r.setup, " + path + "))"
		}
	}
	return columns
}

// warned returns the SQL condition that a run has a warning of a kind.
func warned(k *warning.Kind) string {
	return "exists (select 1 from json_each(r.warning_details) where value ->> '$.code' = '" + k.Code + "')"
}

// unchecked is a note that older releases added to the guarantees of an external cluster.
// The note means that the durability came from the setup's options. core/driver interprets
// the note in the same way.
const unchecked = "whether the servers sync their logs is as they were started, not checked"

// keyDocuments maps each key prefix to the JSON column and path that hold its values.
var keyDocuments = map[string]struct{ column, path string }{
	"param":  {"r.params", "$."},
	"option": {"r.setup", "$.options."},
	"env":    {"r.setup", "$.env."},
	"label":  {"r.labels", "$."},
}

// keyColumn returns the SQL expression for a key, and the JSON path argument if the
// expression needs one.
func keyColumn(key string) (expression string, path []any, err error) {
	if column, ok := keyColumns[key]; ok {
		return column, nil, nil
	}
	prefix, name, _ := strings.Cut(strings.TrimPrefix(key, optiondefaults.StoredPrefix), ".")
	document, ok := keyDocuments[prefix]
	if !ok {
		return "", nil, fmt.Errorf("the archive has no key %q", key)
	}
	return document.column + " ->> ?", []any{document.path + `"` + name + `"`}, nil
}

// Values calls `take` with each run's values for the given keys, in order of run id. A
// missing value is "". If the keys include "phase", "group", "op" or "invalid", `take` is called once per
// summary, and once for a run that has no summaries. If they include "workload-version", the
// calls for a bundled published result are repeated for each version that it applies to. The
// slice of values is reused between calls.
func (a *Archive) Values(ctx context.Context, keys []string, take func(run int64, values []string)) error {
	usable, err := a.usable(ctx, nil)
	if err != nil {
		return err
	}
	take, err = a.withDerivedValues(ctx, keys, take)
	if err != nil {
		return err
	}
	last := int64(0)
	err = a.valuesOf(ctx, keys, usable, func(run int64, values []string) {
		last = run
		take(run, values)
	})
	if a.onDamage == nil || !errors.Is(err, ErrDamaged) {
		return err
	}
	rest, apart := a.leaveOut(ctx, usable, func(ids ...int64) error { return a.valuesOf(ctx, keys, ids, func(int64, []string) {}) })
	if !apart {
		return err
	}
	// Do not repeat runs that `take` has already received. If any of those runs are
	// corrupt, later reads skip them.
	rest = slices.DeleteFunc(rest, func(id int64) bool { return id <= last })
	if len(rest) == 0 {
		return nil
	}
	return a.valuesOf(ctx, keys, rest, take)
}

func (a *Archive) valuesOf(ctx context.Context, keys []string, ids []int64, take func(run int64, values []string)) error {
	const doing = "read selection keys"
	var run, last, operations int64
	var owner string
	row := make([]string, len(keys))
	columns, fields, from := []string{"r.id"}, []any{&run}, "runs r"
	count := "" // the number of operations, if summaries are read
	state := -1
	var args []any
	for i, key := range keys {
		column, path, err := keyColumn(key)
		if err != nil {
			return err
		}
		columns, fields = append(columns, "coalesce("+column+", '')"), append(fields, &row[i])
		args = append(args, path...)
		if strings.HasPrefix(column, "s.") {
			from = "runs r left join summaries s on s.run_id = r.id"
			count = "coalesce(s.ops + s.errors, 0)"
		}
		if key == "state" {
			// The subquery lets the index runs_keys cover the outer query.
			columns, fields = append(columns, "iif(r.state = 'running', (select owner from runs where id = r.id), '')"), append(fields, &owner)
			state = i
		}
	}
	if slices.Contains(keys, "group") || slices.Contains(keys, "invalid") {
		from = "runs r left join summaries s on s.run_id = r.id " + joinGroups
		count = "coalesce(g.ops + g.errors, s.ops + s.errors, 0)"
	}
	_, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return err
	}
	var said map[int64]counted // set only if summaries are read
	if count != "" {
		columns, fields = append(columns, count), append(fields, &operations)
		if said, err = a.counts(ctx, doing, ids); err != nil {
			return err
		}
	}
	var renamed renamings
	var stored importrenames.Name
	if count != "" {
		renamed, err = a.readRenamings(ctx, ids...)
		if err != nil {
			return err
		}
	}
	if len(renamed) > 0 {
		columns = append(columns, "coalesce(s.phase, '')", "coalesce(s.op, '')")
		fields = append(fields, &stored.Phase, &stored.Op)
	}
	runs, found := 0, make(map[int64]int64, len(said))
	var mask secret.Cache
	query := "select " + strings.Join(columns, ", ") + " from " + from + whereIn("r.id", ids) + " order by r.id"
	err = eachRow(ctx, a.reader, query, append(args, values(ids)...), fields, func() error {
		if owner != "" {
			if err := a.settled(ctx, run, owner, (*record.State)(&row[state])); err != nil {
				return err
			}
		}
		if run != last {
			runs, last = runs+1, run
		}
		if said != nil {
			found[run] += operations
		}
		for i, key := range keys {
			row[i] = maskSetting(&mask, key, row[i])
		}
		renamed.applyToValues(run, stored, keys, row)
		take(run, row)
		return nil
	})
	if err != nil {
		return explain(a.path, doing, err)
	}
	if err := a.agree(ctx, doing, said, found, all); err != nil {
		return err
	}
	return check(runs)
}

// settled sets *state to Interrupted if the run's process has died.
func (a *Archive) settled(ctx context.Context, run int64, owner string, state *record.State) error {
	dead, err := a.gone(ctx, owner)
	if err != nil {
		return fmt.Errorf("run %d: %w", run, err)
	}
	if dead {
		*state = record.Interrupted
	}
	return nil
}

// Compared returns the given runs, or all runs, ordered by id, with only the fields that
// comparisons need. Equal JSON documents share memory between runs, so the caller must not
// modify the documents.
func (a *Archive) Compared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	return readIntact(ctx, a, ids, a.readCompared)
}

func (a *Archive) readCompared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	const doing = "read runs"
	before, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	found := listWithCapacity[record.Run](before)
	mask := newMasker(new(secret.Set))
	err = comparedTable.eachOfMany(ctx, a.reader, whereIn("id", ids)+" order by id", values(ids), func(r *archivedRun) error {
		mask.run(&r.Run)
		clearUnknownThreads(&r.Run)
		found.add(r.Run)
		return nil
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	runs := found.all()
	return runs, check(len(runs))
}

// whereInAnd is like [whereIn], but the caller must append another condition to the result.
func whereInAnd(column string, ids []int64) string {
	if len(ids) == 0 {
		return " where"
	}
	return whereIn(column, ids) + " and"
}

// Figures returns the summaries of the measured phases of the given runs, or of all runs,
// in insertion order. It reads counts and throughput, plus the latency percentiles if
// `latency` is true.
func (a *Archive) Figures(ctx context.Context, latency bool, ids ...int64) ([]record.Summary, error) {
	if latency {
		return a.FiguresWith(ctx, metric.Percentiles, ids...)
	}
	return a.FiguresWith(ctx, nil, ids...)
}

// FiguresWith is like Figures, but reads the named columns of the summaries table in addition
// to counts and throughput.
func (a *Archive) FiguresWith(ctx context.Context, columns []string, ids ...int64) ([]record.Summary, error) {
	for _, name := range columns {
		if len(figureTable.only(name).columns) == 0 {
			return nil, fmt.Errorf("read summaries: unknown column %q", name)
		}
	}
	more := figureTable.only(slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return slices.Contains(metric.Counts, name) })...)
	return readIntact(ctx, a, ids, func(ctx context.Context, ids ...int64) ([]record.Summary, error) {
		return a.readFigures(ctx, more, ids...)
	})
}

func (a *Archive) readFigures(ctx context.Context, more table[record.Summary], ids ...int64) ([]record.Summary, error) {
	const doing = "read summaries"
	said, err := a.counts(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	columns := "rowid, run_id, phase, op, ops, errors, seconds, throughput"
	if len(more.columns) > 0 {
		columns += ", " + more.names()
	}
	expected, err := a.expectedSummaries(ctx, ids)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	renamed, err := a.readRenamings(ctx, ids...)
	if err != nil {
		return nil, err
	}
	found, rowids := listWithCapacity[record.Summary](expected), listWithCapacity[int64](expected)
	var s record.Summary
	var rowid int64
	fields := append([]any{&rowid, &s.RunID, &s.Phase, &s.Op, &s.Ops, &s.Errors, &s.Seconds, &s.Throughput}, more.fields(&s)...)
	err = eachRow(ctx, a.reader, "select "+columns+measuredSummaries(ids), values(ids), fields, func() error {
		found.add(s)
		rowids.add(rowid)
		return plausible(&s)
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	figures := found.all()
	renamed.applyToSummaries(figures)
	sort.Sort(byRowid{figures, rowids.all()}) // "order by rowid" would bypass the index
	return figures, a.agree(ctx, doing, said, operations(figures), measured)
}

// measuredSummaries returns the FROM and WHERE clauses for the summaries of measured phases. The
// index summaries_measured covers their counts, throughput and metric.Percentiles.
func measuredSummaries(ids []int64) string {
	return " from summaries" + whereInAnd("run_id", ids) + " warmup = 0"
}

// expectedSummaries returns the capacity to allocate for measured summaries, because growing a
// large list is expensive.
func (a *Archive) expectedSummaries(ctx context.Context, ids []int64) (n int, err error) {
	query := "select count(*)" + measuredSummaries(ids)
	if a.schema < indexedSchema && len(ids) == 0 { // counting would read the whole table
		query = "select coalesce(max(rowid), 0) from summaries"
	}
	err = a.reader.QueryRowContext(ctx, query, values(ids)...).Scan(&n)
	return n, err
}

// byRowid sorts summaries in insertion order.
type byRowid struct {
	summaries []record.Summary
	rowids    []int64
}

func (b byRowid) Len() int           { return len(b.rowids) }
func (b byRowid) Less(i, j int) bool { return b.rowids[i] < b.rowids[j] }
func (b byRowid) Swap(i, j int) {
	b.summaries[i], b.summaries[j] = b.summaries[j], b.summaries[i]
	b.rowids[i], b.rowids[j] = b.rowids[j], b.rowids[i]
}

// Accounts returns the given runs, or all runs, with their summaries, verdicts and faults.
func (a *Archive) Accounts(ctx context.Context, ids ...int64) ([]record.Account, error) {
	return readIntact(ctx, a, ids, a.readAccounts)
}

func (a *Archive) readAccounts(ctx context.Context, ids ...int64) ([]record.Account, error) {
	runs, err := a.readRuns(ctx, ids...)
	if err != nil {
		return nil, err
	}
	summaries, err := a.readSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	grouped, err := a.readGroupSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	verdicts, err := a.Verdicts(ctx, ids...)
	if err != nil {
		return nil, err
	}
	faults, err := a.Faults(ctx, ids...)
	if err != nil {
		return nil, err
	}
	values, err := a.readPhaseValues(ctx, ids...)
	if err != nil {
		return nil, err
	}
	accounts := make([]record.Account, len(runs))
	at := make(map[int64]*record.Account, len(runs))
	for i, run := range runs {
		run.Warnings = append([]string{}, run.Warnings...) // never nil, so that JSON shows an empty list
		accounts[i] = record.Account{Run: run, Summaries: []record.Summary{}}
		at[run.ID] = &accounts[i]
	}
	for _, s := range summaries {
		if of := at[s.RunID]; of != nil { // nil if the run started after the runs were read
			of.Summaries = append(of.Summaries, s)
		}
	}
	for _, s := range grouped {
		if of := at[s.RunID]; of != nil {
			of.GroupSummaries = append(of.GroupSummaries, s)
		}
	}
	for _, v := range verdicts {
		if of := at[v.RunID]; of != nil {
			of.Verdicts = append(of.Verdicts, v)
		}
	}
	for _, f := range faults {
		if of := at[f.RunID]; of != nil {
			of.Faults = append(of.Faults, f)
		}
	}
	for _, v := range values {
		if of := at[v.RunID]; of != nil {
			of.PhaseValues = append(of.PhaseValues, v)
		}
	}
	return accounts, nil
}

// Account returns all details of one run, or ErrNoRun.
func (a *Archive) Account(ctx context.Context, id int64) (record.Account, error) {
	accounts, err := a.Accounts(ctx, id)
	if err != nil {
		return record.Account{}, err
	}
	if len(accounts) == 0 {
		_, err := a.Run(ctx, id)
		return record.Account{}, err
	}
	account := accounts[0]
	experiment, err := a.Experiment(ctx, account.Experiment)
	if errors.Is(err, ErrNoExperiment) {
		err = a.disagree("read the experiment", "experiment %d is missing", account.Experiment)
	}
	if err != nil {
		return account, err
	}
	account.ExperimentUID, account.Command = experiment.UID, experiment.Command
	account.Note = experiment.Note
	environment, err := a.EnvironmentOf(ctx, account.Run.Environment)
	if err != nil {
		return account, err
	}
	environment.RunFsync = new(account.Fsync)
	account.Environment = &environment
	phases, err := a.Phases(ctx, id)
	if err != nil {
		return account, err
	}
	account.Phases = slices.DeleteFunc(phases, func(p record.Phase) bool { return !p.Begun })
	if account.Failures, err = a.Failures(ctx, id); err != nil {
		return account, err
	}
	if account.Events, err = a.Events(ctx, id); err != nil {
		return account, err
	}
	if account.Processes, err = a.Processes(ctx, id); err != nil {
		return account, err
	}
	if account.Hosts, err = a.Hosts(ctx, id); err != nil {
		return account, err
	}
	account.Clocks, err = a.Clocks(ctx, id)
	return account, err
}
