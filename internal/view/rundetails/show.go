package rundetails

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// known formats a number. For an imported run, 0 means that the source gave no value, and
// is shown as a dash.
func known[T ~int | ~int64](n T, of record.OriginKind) string {
	if n == 0 && of != "" {
		return "–"
	}
	return format.Integer(n)
}

// ShowRun prints everything about a run. Only the problems that invalidate its results precede them.
func ShowRun(w io.Writer, r record.Account) error {
	var names storename.Names
	names.Add(r.Store, r.StoreVersion, false)
	title := fmt.Sprintf("experiment %d, run %d, %s: %s on %s", r.Experiment, r.ID, r.State, r.Workload, names.Name(r.Store))
	var invalid, others []record.Warning
	for _, found := range warning.OfRun(&r.Run) {
		if found.Severity == record.SeverityInvalid {
			invalid = append(invalid, found)
		} else {
			others = append(others, found)
		}
	}
	problems := document.Warnings(warning.Lines(invalid)...)
	if r.Error != "" {
		problems = append(problems, document.Item{Bullet: "✗", Text: r.Error})
	}
	for _, v := range r.Verdicts {
		if v.Result == record.Violated {
			problems = append(problems, document.Item{Bullet: "✗", Text: v.Property + " was violated in phase " + v.Phase})
		}
	}
	doc := document.Document{document.Heading(2, title), problems}
	results := MainResults(r)
	if len(results.Rows) > 0 {
		doc.Add(results.KeyedBlock(2))
	}
	doc.Add(document.Warnings(warning.Lines(others)...), RunFacts(r).Block())
	for _, p := range RunParts(r) {
		doc.Add(p.Table.Block())
	}
	for _, v := range r.Verdicts {
		if v.History != "" {
			title := fmt.Sprintf("evidence that %s was violated in phase %s:", v.Property, v.Phase)
			doc.Add(document.Compact{document.Paragraph(title), document.Code{Text: strings.TrimSpace(v.History)}})
		}
	}
	for _, e := range r.Events {
		if e.Kind == LogKept && strings.TrimSpace(e.Detail) == "" {
			doc.Add(document.Paragraph(e.Node + " has logged nothing"))
		} else if e.Kind == LogKept {
			lines := strings.Split(e.Detail, "\n")
			tail := strings.Join(lines[max(0, len(lines)-logShown):], "\n")
			doc.Add(document.Compact{document.Paragraph("last lines of the log of " + e.Node + ":"), document.Code{Text: tail}})
		}
	}
	return doc.Write(w, document.Text)
}

// MainResults returns the columns of the measured phases that fit a screen.
func MainResults(r record.Account) tables.Table {
	isMeasured := func(s record.Summary) bool { return !s.Warmup }
	r.Summaries = moreslices.Filter(r.Summaries, isMeasured)
	r.GroupSummaries = moreslices.Filter(r.GroupSummaries, isMeasured)
	all := summaries(r)
	t := tables.Table{Rows: make([][]string, len(all.Rows))}
	for _, name := range []string{"phase", "op", "ops/s", "failed", "p50", "p99", "max"} {
		at := slices.IndexFunc(all.Columns, func(c tables.Column) bool { return c.Name == name })
		t.Columns = append(t.Columns, all.Columns[at])
		for i, row := range all.Rows {
			t.Rows[i] = append(t.Rows[i], row[at])
		}
	}
	return t
}

// AccountPart is one table of a run's details.
type AccountPart struct {
	ID, Title, Text string // for its section on a page
	Table           tables.Table
}

// RunParts returns a run's non-empty tables in display order.
func RunParts(r record.Account) []AccountPart {
	return slices.DeleteFunc([]AccountPart{
		{"operations", "Operations", "", summaries(r)},
		{"failures", "Failures", "Failed operations by cause. They are excluded from throughput and latency.", failures(r)},
		{"faults", "Faults", "Injected faults and their impact. An injection is timed from the start of the load, and the rest from it.", FaultsTable(r)},
		{"verified", "Verified", "Checks of the store's guarantees.", verdicts(r)},
		{"machine", "Host interference", "Background load on the machine during each phase.", interferenceTable(r)},
		{"hosts", "Hosts", "", hosts(r)},
		{"values", "Phase results", "Metrics that are measured once per phase.", phaseValuesTable(r)},
		{"processes", "Processes", "", processes(r)},
		{"events", "Events", "Times are relative to the start of the load.", events(r)},
	}, func(p AccountPart) bool { return len(p.Table.Rows) == 0 })
}

// LogKept is the kind of event whose detail is the tail of a log.
const LogKept = "node-log"

const logShown = 15 // lines to print; `benchctl sql` shows the rest

// StartedRow returns the label of the row that shows a run's start time, and the text that
// follows the time. The web UI formats the time itself.
func StartedRow(r record.Account) (label, suffix string) {
	if !r.EndedAt.IsZero() && r.Origin == nil {
		suffix = ", took " + format.Duration(r.EndedAt.Sub(r.StartedAt))
	}
	return "started", suffix
}

// RunFacts returns the facts about one run, as a table of names and values.
func RunFacts(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{{Name: ""}, {Name: ""}}}
	add := func(name, format string, args ...any) {
		t.Rows = append(t.Rows, []string{name, fmt.Sprintf(format, args...)})
	}
	if r.Note != "" {
		add("experiment's note", "%s", r.Note)
	}
	if r.Origin != nil {
		add("origin", "%s: %s", r.Origin.Kind, r.Origin.Source)
	}
	started, took := StartedRow(r)
	add(started, "%s%s", format.LocalTime(r.StartedAt).Format(time.DateTime), took)
	if !r.PrunedAt.IsZero() {
		add("samples", "dropped on %s", r.PrunedAt.Local().Format(time.DateOnly))
	}
	store := r.Store
	if version, named := strings.CutPrefix(r.StoreVersion, r.Store+" "); named {
		store += " " + version
	} else if r.StoreVersion != "" {
		store += ", " + r.StoreVersion
	}
	add("store", "%s", store)
	if r.PluginSHA256 != "" { // empty if the plugin could not be launched
		add("plugin", "%s, sha256 %.16s…", r.PluginVersion, r.PluginSHA256)
	}
	if r.Watchers > 0 {
		add("nodes, threads, watchers", "%d, %d, %d", r.Nodes, r.Threads, r.Watchers)
	} else {
		add("nodes, threads", "%s, %s", known(r.Nodes, kindOf(r)), known(r.Threads, kindOf(r)))
	}
	if off, trip := clocks(r); off > 0 {
		add("clocks", "load generator clocks are aligned within %s; round-trip time %s", format.Duration(off), format.Duration(trip))
	}
	setup, guarantees := comparison.DescribeDeclared(r.Run)
	add("setup", "%s", setup)
	add("guarantees", "%s", guarantees)
	add("workload", "%s@%d, sha256 %.16s…", r.Workload, r.WorkloadVersion, r.WorkloadSHA256)
	add("parameters", "%s", format.Pairs(r.Params))
	add("repeat, seed", "%d, %d", r.Repeat+1, r.Seed)
	if r.Command != "" {
		add("command", "%s", escape.ShellLine(r.Command))
	}
	if len(r.Labels) > 0 {
		add("labels", "%s", format.Pairs(r.Labels))
	}
	if e := r.Environment; e != nil && !e.Known() {
		add("machine", "not known")
	} else if e != nil {
		machine := format.Machine(e.CPU, e.Cores, e.MemoryBytes)
		if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
			machine += " (" + limits + ")"
		}
		if e.Virtualization != "" {
			machine += ", " + e.Virtualization
		}
		add(machineLabel(r), "%s", machine)
		if r.Origin == nil {
			add("system", "%s, kernel %s, clock %s", e.OS, e.Kernel, e.ClockSource)
		}
		if r.Fsync > 0 {
			add("data directory", "%s", describeDisks(r.Run, e.Filesystem))
		}
	}
	return t
}

// kindOf returns the origin of an imported run, or "" for a measured run.
func kindOf(r record.Account) record.OriginKind {
	if r.Origin == nil {
		return ""
	}
	return r.Origin.Kind
}

func summaries(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "phase"},
		{Name: "op"},
		{Name: "ops", Right: true},
		{Name: "failed", Right: true},
		{Name: "seconds", Right: true},
		{Name: "ops/s", Right: true},
		{Name: "per thread", Right: true},
		{Name: "mean", Right: true},
		{Name: "p50", Right: true},
		{Name: "p90", Right: true},
		{Name: "p99", Right: true},
		{Name: "p99.9", Right: true},
		{Name: "max", Right: true},
	}}
	hasServiceTimes := r.Origin == nil && slices.ContainsFunc(r.Summaries, func(s record.Summary) bool { return s.MeanNS != s.ServiceMeanNS })
	if hasServiceTimes {
		t.Columns = append(t.Columns,
			tables.Column{Name: "service p50", Right: true},
			tables.Column{Name: "p99", Right: true},
			tables.Column{Name: "max", Right: true},
		)
	}
	off, _ := clocks(r)
	rows := r.Summaries
	if len(r.GroupSummaries) > 0 {
		rows = r.GroupSummaries
	}
	for _, s := range rows {
		op := s.Op
		if s.Group != "" {
			op = s.Group + "/" + op
		}
		perThread := format.Number(s.ThroughputPerThread)
		isWatch := s.Op == sample.OpWatch.String()
		if r.Threads == 0 || isWatch { // no thread executes watch deliveries
			perThread = "–"
		}
		if isWatch && r.Generators > 1 {
			op += " ± " + format.Duration(off) // the write may have been timed by another load generator's clock
		}
		lasted := format.Number(s.Seconds)
		if s.Seconds == 0 {
			lasted = "–"
		}
		failed := format.Integer(s.Errors)
		if metric.ErrorsUnknown(&r.Run, &s) {
			failed = "–"
		}
		row := []string{phaseCell(s.Phase, s.Warmup), op, known(s.Ops, kindOf(r)), failed, lasted, format.Number(s.Throughput), perThread}
		for _, latency := range []struct {
			percent float64
			ns      int64
		}{{0, s.MeanNS}, {50, s.P50NS}, {90, s.P90NS}, {99, s.P99NS}, {99.9, s.P999NS}, {0, s.MaxNS}} {
			if r.Origin != nil && latency.ns == 0 {
				row = append(row, "–") // the imported source does not provide it
				continue
			}
			row = append(row, percentile(s, latency.percent, latency.ns))
		}
		if hasServiceTimes {
			row = append(row, percentile(s, 50, s.ServiceP50NS), percentile(s, 99, s.ServiceP99NS), percentile(s, 0, s.ServiceMaxNS))
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func phaseCell(name string, warmup bool) string { return name + format.If(warmup, " (warm-up)") }

// percentile formats a latency percentile, or a dash if there are too few samples to estimate
// it.
func percentile(s record.Summary, percent float64, ns int64) string {
	stated := s.Ops == 0 && ns > 0 // by an import without a count
	if !stated && (s.Ops == 0 || !stats.Carries(s.Ops, percent)) {
		return "–"
	}
	return format.Duration(time.Duration(ns))
}

func failures(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "phase"},
		{Name: "op"},
		{Name: "cause"},
		{Name: "count", Right: true},
		{Name: "first at", Right: true},
		{Name: "message"},
	}}
	for _, f := range r.Failures {
		phase := phaseCell(f.Phase, f.Warmup)
		t.Rows = append(t.Rows, []string{phase, f.Op, f.Status, format.Integer(f.Count), format.Moment(f.First), cmp.Or(f.Error, "–")})
	}
	return t
}

func verdicts(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "phase"},
		{Name: "verified"},
		{Name: "result"},
		{Name: "detail"},
	}}
	for _, v := range r.Verdicts {
		t.Rows = append(t.Rows, []string{v.Phase, v.Property, verificationCell(v.Result), v.Detail})
	}
	return t
}

// phaseValuesTable returns the table of the values that were measured once per phase, in the order of the phases.
func phaseValuesTable(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{{Name: "phase"}, {Name: "metric"}, {Name: "value", Right: true}}}
	position := func(v record.PhaseValue) int {
		return slices.IndexFunc(r.Phases, func(p record.Phase) bool { return p.Name == v.Phase })
	}
	for _, v := range slices.SortedStableFunc(slices.Values(r.PhaseValues), func(a, b record.PhaseValue) int { return position(a) - position(b) }) {
		name := v.Name
		if name == metric.CPUThrottled { // interferenceTable has the throttling of benchctl's own cgroup
			name += " (worst node)"
		}
		t.Rows = append(t.Rows, []string{v.Phase, name, metric.UnitOfValue(v.Name).Format(v.Value)})
	}
	return t
}

// describeDisks gives the filesystem of a run's data, and the fsync time of the disk that held the log.
func describeDisks(r record.Run, filesystem string) string {
	var g driver.Guarantees
	_ = json.Unmarshal(r.Guarantees, &g) // the row of the guarantees reports a corrupt document
	if g.LogMount == "" {
		return filesystem + ", fsync takes " + format.Duration(r.Fsync)
	}
	return fmt.Sprintf("%s (%s); the log is on %s, where an fsync takes %s", filesystem, g.DataMount, g.LogMount, format.Duration(r.Fsync))
}
