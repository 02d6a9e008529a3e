package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file stores the tables leads and sizings, and tells queries when their rows are outdated.

// derivedSchema is the version that added the tables derivations, leads and sizings.
const derivedSchema = 20

func sourceColumns[T any](of func(*T) *DerivedSource) []column[T] {
	return []column[T]{
		{"experiment", func(t *T) any { return &of(t).Experiment }},
		{"started_at", func(t *T) any { return moment{&of(t).Started} }},
		{"workload", func(t *T) any { return &of(t).Workload }},
		{"workload_version", func(t *T) any { return &of(t).WorkloadVersion }},
		{"shared_settings", func(t *T) any { return encodedIn(&of(t).SharedSettings, map[string]string{}) }},
		{"incomplete", func(t *T) any { return &of(t).Incomplete }},
	}
}

var leadTable = table[DerivedLead]{"leads", append(sourceColumns(func(l *DerivedLead) *DerivedSource { return &l.DerivedSource }), []column[DerivedLead]{
	{"metric", func(l *DerivedLead) any { return &l.Metric }},
	{"nodes", func(l *DerivedLead) any { return optional[int]{at: &l.Nodes} }},
	{"threads", func(l *DerivedLead) any { return optional[int]{at: &l.Threads} }},
	{"settings", func(l *DerivedLead) any { return &l.Settings }},
	{"main_setup", func(l *DerivedLead) any { return &l.MainSetup }},
	{"phase", func(l *DerivedLead) any { return &l.Phase }},
	{"client_group", func(l *DerivedLead) any { return optional[string]{at: &l.Group} }},
	{"op", func(l *DerivedLead) any { return optional[string]{at: &l.Op} }},
	{"op_name", func(l *DerivedLead) any { return &l.OpName }},
	{"ahead", func(l *DerivedLead) any { return &l.Ahead.Name }},
	{"ahead_version", func(l *DerivedLead) any { return optional[string]{at: &l.Ahead.Version} }},
	{"ahead_value", func(l *DerivedLead) any { return &l.Ahead.Value }},
	{"behind", func(l *DerivedLead) any { return &l.Behind.Name }},
	{"behind_version", func(l *DerivedLead) any { return optional[string]{at: &l.Behind.Version} }},
	{"behind_value", func(l *DerivedLead) any { return &l.Behind.Value }},
	{"ratio", func(l *DerivedLead) any { return optional[float64]{at: &l.Ratio} }},
	{"low", func(l *DerivedLead) any { return optional[float64]{at: &l.Low} }},
	{"high", func(l *DerivedLead) any { return optional[float64]{at: &l.High} }},
	{"confidence", func(l *DerivedLead) any { return optional[float64]{at: &l.Confidence} }},
	{"outcome", func(l *DerivedLead) any { return &l.Outcome }},
	{"paired", func(l *DerivedLead) any { return &l.Paired }},
	{"invalid", func(l *DerivedLead) any { return &l.Invalid }},
	{"incomparable", func(l *DerivedLead) any { return &l.Incomparable }},
}...)}

var sizingTable = table[DerivedSizing]{"sizings", slices.Concat(
	sourceColumns(func(s *DerivedSizing) *DerivedSource { return &s.DerivedSource }),
	[]column[DerivedSizing]{
		{"candidate", func(s *DerivedSizing) any { return &s.Candidate }},
		{"store", func(s *DerivedSizing) any { return &s.Store }},
		{"version", func(s *DerivedSizing) any { return optional[string]{at: &s.Version} }},
		{"nodes", func(s *DerivedSizing) any { return optional[int]{at: &s.Nodes} }},
		{"verdict", func(s *DerivedSizing) any { return &s.Verdict }},
		{"measure", func(s *DerivedSizing) any { return optional[string]{at: &s.Measure} }},
		{"value", func(s *DerivedSizing) any { return &s.Value }},
		{"headroom", func(s *DerivedSizing) any { return &s.Headroom }},
		{"missed_at", func(s *DerivedSizing) any { return &s.MissedAt }},
		{"crash_outage_ns", func(s *DerivedSizing) any { return &s.Crash.Duration }},
		{"crash_at_least", func(s *DerivedSizing) any { return &s.Crash.AtLeast }},
		{"silence_outage_ns", func(s *DerivedSizing) any { return &s.Silence.Duration }},
		{"silence_at_least", func(s *DerivedSizing) any { return &s.Silence.AtLeast }},
	}, sizingClientColumns, sizingLibraryColumns)}

// librariesSchema is the version that added librariesView and the column behind it.
const (
	librariesSchema = 22
	librariesView   = "sizing_libraries"
)

var sizingLibraryColumns = []column[DerivedSizing]{
	{"library_rows", func(s *DerivedSizing) any { return encodedIf[[]DerivedLibrary]{&s.Libraries} }},
}

// sizingClientColumns are those that schema 21 added.
var sizingClientColumns = slices.Concat(
	[]column[DerivedSizing]{
		{"targets", func(s *DerivedSizing) any { return optional[string]{at: &s.Targets} }},
		{"library", func(s *DerivedSizing) any { return optional[string]{at: &s.Library} }},
		{"remedy", func(s *DerivedSizing) any { return optional[string]{at: &s.Remedy} }},
		{"packets_dropped", func(s *DerivedSizing) any { return &s.PacketsDropped }},
	},
	clientColumns("crash_clients", func(s *DerivedSizing) *DerivedClients { return &s.Crash.Clients }),
	clientColumns("crash_remedy", func(s *DerivedSizing) *DerivedClients { return &s.Crash.Remedied }),
	clientColumns("silence_clients", func(s *DerivedSizing) *DerivedClients { return &s.Silence.Clients }),
	clientColumns("silence_remedy", func(s *DerivedSizing) *DerivedClients { return &s.Silence.Remedied }),
)

func clientColumns(prefix string, of func(*DerivedSizing) *DerivedClients) []column[DerivedSizing] {
	return []column[DerivedSizing]{
		{prefix + "_back_ns", func(s *DerivedSizing) any { return &of(s).Back }},
		{prefix + "_at_least", func(s *DerivedSizing) any { return &of(s).AtLeast }},
		{prefix + "_failed", func(s *DerivedSizing) any { return &of(s).Failed }},
		{prefix + "_members_lost", func(s *DerivedSizing) any { return &of(s).MembersLost }},
	}
}

// asNull defines columns for the readers of an older schema.
func asNull[T any](columns []column[T]) (expressions []string) {
	for _, c := range columns {
		expressions = append(expressions, "null as "+c.name)
	}
	return expressions
}

// derivedRules ends each fingerprint. Raise it in a release that concludes otherwise from the same runs.
const derivedRules = "2"

// A fingerprint changes when a run is added, ends or is removed, and when the plan is extended. A prune keeps it.
// That of a spoiled experiment has a mark, which outdates the rows that earlier releases derived.
const underivedQuery = `
	select id, now || ' rules ` + derivedRules + `', coalesce(fingerprint = now or fingerprint glob now || ' rules *', 0),
		coalesce(owner, ''), (select count(distinct store || ' ' || coalesce(labels ->> 'setup', '')) from runs where experiment = e.id)
	from (select id, owner, (select format('%d %d %s ', count(ended_at), sum(id), max(ended_at)) from runs where experiment = experiments.id)
		|| coalesce(length(extension), 0) || iif(id in (select value from json_each(?)), ' spoiled', '') as now from experiments) e
	left join derivations on experiment = e.id
	where ? or now || ' rules ` + derivedRules + `' is not fingerprint order by id desc`

// Underived returns the experiments whose rows in the tables leads and sizings are missing or outdated, or all
// experiments, the newest first. It omits those that another process is executing. They have an internal
// type, and are meant for package derivedtables.
func (a *Archive) Underived(ctx context.Context, all bool) ([]DerivedExperiment, error) {
	_, me, err := self(ctx)
	if err != nil {
		return nil, err
	}
	found, err := a.underived(ctx, all)
	return slices.DeleteFunc(found, func(e DerivedExperiment) bool { return e.Executor != "" && e.Executor != me }), err
}

func (a *Archive) underived(ctx context.Context, all bool) ([]DerivedExperiment, error) {
	const doing = "find experiments without leads and sizings"
	spoiled, err := a.spoiledExperiments(ctx)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	rows, err := a.reader.QueryContext(ctx, underivedQuery, spoiled, all)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := collect(rows, func(e *DerivedExperiment) error {
		err := readRow(rows, &e.ID, &e.Fingerprint, &e.OtherRules, &e.Executor, &e.Sides)
		dead, unknown := a.gone(ctx, e.Executor)
		if dead || unknown != nil {
			e.Executor = ""
		}
		return err
	})
	return found, explain(a.path, doing, err)
}

// earlierNATSReports only narrows the search, so that few events have to be parsed.
const earlierNATSReports = `
	select experiment, detail from runs cross join events on run_id = runs.id
	where store like 'nats%' and kind = ? and not instr(detail, '"has_baseline":true')`

// spoiledExperiments returns, as a JSON array, the experiments in which an earlier plugin spoiled the results of NATS's
// clients, and those whose rows an earlier release derived from locks that counted twice.
func (a *Archive) spoiledExperiments(ctx context.Context) (string, error) {
	spoiled, err := a.derivedFromTwice(ctx)
	if err != nil {
		return "", err
	}
	rows, err := a.reader.QueryContext(ctx, earlierNATSReports, metric.LibraryEvent)
	if err != nil {
		return "", err
	}
	_, err = collect(rows, func(experiment *string) error {
		var detail []byte
		err := rows.Scan(experiment, &detail)
		var report failover.LibraryReport
		if json.Unmarshal(detail, &report) == nil && report.LostDirectGets() { // judging the run reports a corrupt event
			spoiled = append(spoiled, *experiment)
		}
		return err
	})
	return "[" + strings.Join(spoiled, ",") + "]", err
}

// nameOperations gives a lead of a whole phase that phase's only operation, so that the same condition on
// `op` works in leads and in results.
const nameOperations = `
	update leads set op = single.op
	from (select workload, workload_version, phase, min(op) as op from runs join summaries on run_id = runs.id
	      where experiment = ?1 group by 1, 2, 3 having count(distinct op) = 1) as single
	where leads.experiment = ?1 and leads.op is null
	  and (leads.workload, leads.workload_version, leads.phase) = (single.workload, single.workload_version, single.phase)`

// StoreDerived replaces the rows of an experiment in the tables leads and sizings.
func (a *Archive) StoreDerived(ctx context.Context, e DerivedExperiment) error {
	ctx, cancel := context.WithTimeout(ctx, busyTimeout)
	defer cancel()
	return a.commit(ctx, fmt.Sprintf("store the leads and sizings of experiment %d", e.ID), func(tx *sql.Tx) error {
		for _, name := range []string{leadTable.name, sizingTable.name} {
			_, err := tx.ExecContext(ctx, "delete from "+name+" where experiment = ?", e.ID)
			if err != nil {
				return err
			}
		}
		_, err := tx.ExecContext(ctx, "insert or replace into derivations values (?, ?, nullif(?, ''))", e.ID, e.Fingerprint, e.Error)
		if err == nil {
			err = sizingTable.insertAll(ctx, tx, e.Sizings)
		}
		if err == nil {
			err = leadTable.insertAll(ctx, tx, e.Leads)
		}
		if err == nil && len(e.Leads) > 0 {
			_, err = tx.ExecContext(ctx, nameOperations, e.ID)
		}
		return err
	})
}

// checkDerived rejects a query that would read outdated leads or sizings. It returns a warning for each
// experiment that is in progress, or whose rows could not be derived, and one if another release derived some rows.
func (a *Archive) checkDerived(ctx context.Context, query string, args []any) (warnings []string, err error) {
	if !a.readsDerived(ctx, query, args) {
		return nil, nil
	}
	lacking, err := a.underived(ctx, false)
	if err != nil {
		return nil, err
	}
	var ended, otherRules int
	for _, e := range lacking {
		switch {
		case e.Executor != "":
			warnings = append(warnings, fmt.Sprintf("experiment %d is in progress, and gets its leads and sizings when it ends", e.ID))
		case e.OtherRules:
			otherRules++
		default:
			ended++
		}
	}
	if ended > 0 {
		return nil, a.underivedError(format.Count(ended, "experiment"))
	}
	if otherRules > 0 {
		warnings = append(warnings, fmt.Sprintf("another release derived the leads and sizings of %s, so they may differ from a report: run `%s`",
			format.Count(otherRules, "experiment"), nextcommand.OnArchive("benchctl archive upgrade", a.path)))
	}
	failed, err := readTexts(ctx, a.reader,
		"select format('leads and sizings lack experiment %d: %s', experiment, error) from derivations where error is not null")
	return append(warnings, failed...), explain(a.path, "read derivations", err)
}

func (a *Archive) underivedError(of string) error {
	return queryError(fmt.Sprintf("query: the leads and sizings of %s have not been derived yet: run `%s`, on a copy if the archive is read-only",
		of, nextcommand.OnArchive("benchctl archive upgrade", a.path)))
}

// readsDerived reports whether a query opens one of the tables. It asks SQLite, because the query's text
// shows neither what a view reads, nor whether a name means the table. An invalid query opens nothing.
func (a *Archive) readsDerived(ctx context.Context, query string, args []any) bool {
	roots, err := readTexts(ctx, a.reader, `select rootpage from main.sqlite_schema where tbl_name in ('leads', 'sizings')
		and exists (select 1 from goose_db_version where version_id = ?)`, derivedSchema)
	if err != nil || len(roots) == 0 {
		return false
	}
	rows, err := a.reader.QueryContext(ctx, "explain "+query, args...)
	if err != nil {
		return false
	}
	opens, _ := collect(rows, func(opens *bool) error {
		var opcode, page, database string
		var unused sql.NullString
		err := rows.Scan(&unused, &opcode, &unused, &page, &database, &unused, &unused, &unused)
		*opens = opcode == "OpenRead" && database == "0" && slices.Contains(roots, page)
		return err
	})
	return slices.Contains(opens, true)
}
