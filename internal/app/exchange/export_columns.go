package exchange

import (
	"encoding/json"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// described is the name and type of a column.
type described struct {
	name string
	kind kind
}

// column extracts one column's value from a row. Its name matches the archive's column.
type column[R any] struct {
	described
	of func(*R) value
}

type table[R any] []column[R]

func (t table[R]) describe(all []described) []described {
	for _, c := range t {
		all = append(all, c.described)
	}
	return all
}

// append appends a row's values. Each value is null or has its column's kind.
func (t table[R]) append(values []value, row *R) []value {
	for i := range t {
		values = append(values, t[i].of(row))
	}
	return values
}

// run is a run with its machine and summaries.
type run struct {
	*record.Run
	machine   record.Environment
	summaries []record.Summary          // by client group, if the run has any
	groups    map[string][]record.Group // by phase
	faults    []record.Fault

	mostlyFailed []result

	connections, variant value
	offered              map[string]record.Offered // by measured phase
}

// groupOf returns the name of a thread's client group, or "".
func (r *run) groupOf(phase string, thread int) string {
	for _, g := range r.groups[phase] {
		if g.Has(thread) {
			return g.Name
		}
	}
	return ""
}

// groupColumn names the client group of a row.
var groupColumn = described{"client_group", text}

func groupValue(name string) value { return given(textOf(name), name != "") }

// variantColumns follow the stored columns of every row, and are those of the view `results`. An import cannot set them.
var variantColumns = []described{{"connections", integer}, {"variant", text}, {"offered_rate", float}}

// appendLastColumns appends the variant's columns and the column `invalid`.
func (r *run) appendLastColumns(values []value, of result) []value {
	offered, open := r.offered[of.phase]
	return append(values, r.connections, r.variant, given(floatOf(offered.Rate), open), truth(r.isInvalid(of)))
}

// connectionsOf returns the number of connections that a run's threads shared, or 0 if each had its own.
func connectionsOf(r *record.Run) value {
	var setup driver.Setup
	err := json.Unmarshal(r.Setup, &setup)
	known := err == nil && (r.Origin == nil || setup.Options[driver.OptionConnections] != "")
	return given(integerOf(setup.Int(driver.OptionConnections)), known)
}

// values returns the run's columns, which are repeated in each of its rows.
func (r *run) values(of Of) []value {
	values := runColumns.append(nil, r)
	if of == Summaries {
		values = setupColumns.append(values, r)
	}
	return values
}

// columnsOf returns the columns of an export.
func columnsOf(of Of) []described {
	return slices.Concat(storedColumnsOf(of), variantColumns, []described{invalidColumn})
}

func storedColumnsOf(of Of) []described {
	if of.fromServers() {
		return serverColumnsOf(of)
	}
	all := runColumns.describe(nil)
	switch of {
	case Summaries:
		return append(summaryColumns.describe(setupColumns.describe(all)), groupColumn)
	case Seconds:
		return append(secondColumns.describe(all), groupColumn)
	}
	return append(sampleColumns.describe(all), groupColumn)
}

// runColumns are included in every row.
var runColumns = table[run]{
	{described{"uid", text}, func(r *run) value { return given(textOf(r.UID), r.UID != "") }},
	{described{"run_id", integer}, func(r *run) value { return integerOf(r.ID) }},
	{described{"started_at", moment}, func(r *run) value { return momentOf(r.StartedAt) }},
	{described{"state", text}, func(r *run) value { return textOf(r.State) }},
	{described{"store", text}, func(r *run) value { return textOf(r.Store) }},
	{described{"nodes", integer}, func(r *run) value { return given(integerOf(r.Nodes), r.Nodes > 0) }},
	{described{"threads", integer}, func(r *run) value { return given(integerOf(r.Threads), r.Threads > 0) }},
	{described{"workload", text}, func(r *run) value { return textOf(r.Workload) }},
	{described{"workload_version", integer}, func(r *run) value { return integerOf(r.WorkloadVersion) }},
	{described{"params", text}, func(r *run) value { return document(orEmpty(r.Params)) }},
	{described{"labels", text}, func(r *run) value { return document(orEmpty(r.Labels)) }},
	{described{"origin", text}, func(r *run) value { return given(document(r.Origin), r.Origin != nil) }},
}

// setupColumns are included only with summaries. They give the context needed to interpret
// the results.
var setupColumns = table[run]{
	{described{"experiment", integer}, func(r *run) value { return integerOf(r.Experiment) }},
	{described{"repeat", integer}, func(r *run) value { return integerOf(r.Repeat) }},
	{described{"store_version", text}, func(r *run) value { return textOf(r.StoreVersion) }},
	{described{"plugin_version", text}, func(r *run) value { return textOf(r.PluginVersion) }},
	{described{"setup", text}, func(r *run) value { return textOf(string(r.Setup)) }},
	{described{"guarantees", text}, func(r *run) value { return textOf(string(r.Guarantees)) }},
	{described{"lost_nodes", integer}, func(r *run) value { return integerOf(r.LostNodes) }},
	{described{"warnings", text}, func(r *run) value { return document(append([]string{}, r.Warnings...)) }},
	{described{"cpu", text}, func(r *run) value { return given(textOf(r.machine.CPU), r.machine.Known()) }},
	{described{"cores", integer}, func(r *run) value { return given(integerOf(r.machine.Cores), r.machine.Known()) }},
	{described{"memory_bytes", integer}, func(r *run) value { return given(integerOf(r.machine.MemoryBytes), r.machine.Known()) }},
	{described{"kernel", text}, func(r *run) value { return given(textOf(r.machine.Kernel), r.machine.Kernel != "") }},
	{described{"filesystem", text}, func(r *run) value {
		return given(textOf(r.machine.Filesystem), r.Fsync > 0 || r.Origin != nil && r.machine.Filesystem != "")
	}},
	{described{"fsync_ns", integer}, func(r *run) value { return given(integerOf(r.Fsync), r.Fsync > 0) }},
}

func orEmpty(m map[string]string) map[string]string {
	if m == nil {
		return map[string]string{}
	}
	return m
}

// summary is a record.Summary plus a flag that marks it as imported. In an imported
// summary, 0 means unknown.
type summary struct {
	*record.Summary
	isImported  bool
	errorsKnown bool
}

func summaryOf(r *record.Run, s *record.Summary) *summary {
	return &summary{Summary: s, isImported: r.Origin != nil, errorsKnown: !metric.ErrorsUnknown(r, s)}
}

func (s *summary) number(n int64) value { return given(integerOf(n), n != 0 || !s.isImported) }

// latency returns a latency value, or null if no operation succeeded.
func (s *summary) latency(ns int64) value {
	return given(s.number(ns), s.Ops > 0 || s.isImported)
}

var summaryColumns = table[summary]{
	{described{"phase", text}, func(s *summary) value { return textOf(s.Phase) }},
	{described{"warmup", integer}, func(s *summary) value { return truth(s.Warmup) }},
	{described{"op", text}, func(s *summary) value { return textOf(s.Op) }},
	{described{"ops", integer}, func(s *summary) value { return s.number(s.Ops) }},
	{described{"errors", integer}, func(s *summary) value { return given(integerOf(s.Errors), s.errorsKnown) }},
	{described{"seconds", float}, func(s *summary) value { return given(floatOf(s.Seconds), s.Seconds > 0) }},
	{described{"throughput", float}, func(s *summary) value { return floatOf(s.Throughput) }},
	{described{"throughput_per_thread", float}, func(s *summary) value {
		return given(floatOf(s.ThroughputPerThread), s.ThroughputPerThread > 0 || s.Throughput == 0 || !s.isImported)
	}},
	{described{"mean_ns", integer}, func(s *summary) value { return s.latency(s.MeanNS) }},
	{described{"p50_ns", integer}, func(s *summary) value { return s.latency(s.P50NS) }},
	{described{"p90_ns", integer}, func(s *summary) value { return s.latency(s.P90NS) }},
	{described{"p95_ns", integer}, func(s *summary) value { return s.latency(s.P95NS) }},
	{described{"p99_ns", integer}, func(s *summary) value { return s.latency(s.P99NS) }},
	{described{"p999_ns", integer}, func(s *summary) value { return s.latency(s.P999NS) }},
	{described{"max_ns", integer}, func(s *summary) value { return s.latency(s.MaxNS) }},
	{described{"service_mean_ns", integer}, func(s *summary) value { return s.latency(s.ServiceMeanNS) }},
	{described{"service_p50_ns", integer}, func(s *summary) value { return s.latency(s.ServiceP50NS) }},
	{described{"service_p90_ns", integer}, func(s *summary) value { return s.latency(s.ServiceP90NS) }},
	{described{"service_p95_ns", integer}, func(s *summary) value { return s.latency(s.ServiceP95NS) }},
	{described{"service_p99_ns", integer}, func(s *summary) value { return s.latency(s.ServiceP99NS) }},
	{described{"service_p999_ns", integer}, func(s *summary) value { return s.latency(s.ServiceP999NS) }},
	{described{"service_max_ns", integer}, func(s *summary) value { return s.latency(s.ServiceMaxNS) }},
	{described{"error_mean_ns", integer}, func(s *summary) value { return given(s.number(s.ErrorMeanNS), s.Errors > 0) }},
	{described{"error_max_ns", integer}, func(s *summary) value { return given(s.number(s.ErrorMaxNS), s.Errors > 0) }},
}

var secondColumns = table[record.ThreadSecond]{
	{described{"phase", text}, func(s *record.ThreadSecond) value { return textOf(s.Phase) }},
	{described{"warmup", integer}, func(s *record.ThreadSecond) value { return truth(s.Warmup) }},
	{described{"thread", integer}, func(s *record.ThreadSecond) value { return integerOf(s.Thread) }},
	{described{"op", text}, func(s *record.ThreadSecond) value { return textOf(s.Op) }},
	{described{"second", integer}, func(s *record.ThreadSecond) value { return integerOf(s.Second) }},
	{described{"ops", integer}, func(s *record.ThreadSecond) value { return integerOf(s.Ops) }},
	{described{"errors", integer}, func(s *record.ThreadSecond) value { return integerOf(s.Errors) }},
	{described{"mean_ns", integer}, func(s *record.ThreadSecond) value { return given(integerOf(s.MeanNS), s.Ops > 0) }},
	{described{"p50_ns", integer}, func(s *record.ThreadSecond) value { return given(integerOf(s.P50NS), s.Ops > 0) }},
	{described{"p99_ns", integer}, func(s *record.ThreadSecond) value { return given(integerOf(s.P99NS), s.Ops > 0) }},
	{described{"max_ns", integer}, func(s *record.ThreadSecond) value { return given(integerOf(s.MaxNS), s.Ops > 0) }},
}

// executed is a sample with its phase, thread and sequence number.
type executed struct {
	phase  *record.Phase
	group  string
	thread int
	seq    int64
	sample *sample.Sample
}

var sampleColumns = table[executed]{
	{described{"phase", text}, func(e *executed) value { return textOf(e.phase.Name) }},
	{described{"warmup", integer}, func(e *executed) value { return truth(e.phase.Warmup) }},
	{described{"thread", integer}, func(e *executed) value { return integerOf(e.thread) }},
	{described{"seq", integer}, func(e *executed) value { return integerOf(e.seq) }},
	{described{"op", text}, func(e *executed) value { return textOf(e.sample.Op.String()) }},
	{described{"status", text}, func(e *executed) value { return textOf(e.sample.Status.String()) }},
	{described{"intended_ns", integer}, func(e *executed) value { return integerOf(e.sample.Intended) }},
	{described{"start_ns", integer}, func(e *executed) value { return integerOf(e.sample.Start) }},
	{described{"latency_ns", integer}, func(e *executed) value { return integerOf(e.sample.Latency) }},
}
