// Package comparison is what the runs of a selection come to: one value, read
// from an archive and computed once, that every table, chart, page and document
// shows. It has the series with their estimates, what the stores promise, what
// was verified, the machines, and all that weakens the figures.
//
// It compares only complete runs and their measured phases, and keeps what
// different workloads came to apart.
package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/warning"
)

// Comparison is what selected runs come to.
type Comparison struct {
	Selection   string              `json:"selection,omitempty"`
	Missing     []selection.Missing `json:"-"`                  // what the selection names and no run has
	Selected    int                 `json:"selected"`           // runs, complete or not
	Compared    int                 `json:"compared"`           // runs
	LeftOut     string              `json:"left_out,omitempty"` // which complete runs are not compared, and how they are
	Absent      []string            `json:"absent,omitempty"`   // workloads of which nothing is compared though runs were selected, and why
	From        time.Time           `json:"from"`               // when the first and the last of the selected runs began
	Until       time.Time           `json:"until"`
	Interval    string              `json:"interval"` // what is given with the medians
	Workloads   []*Workload         `json:"workloads"`
	Setups      []Setup             `json:"setups"`
	Guarantees  []string            `json:"guarantees"`
	Verified    []string            `json:"verified,omitempty"`
	Machines    []string            `json:"machines"`
	RunWarnings []string            `json:"run_warnings,omitempty"` // of the runs that are compared, each once; of all if none is
	// Caveats has all warnings in structured form, the most severe first: Absent, the Warnings of
	// each workload, and RunWarnings without its limit. Differences have more of their own.
	Caveats []Caveat `json:"caveats,omitempty"`
}

// Workload is what the runs of one version of a workload come to: figures of
// different ones do not compare.
type Workload struct {
	Name        string           `json:"workload"`
	Version     int              `json:"version"`
	SHA256      string           `json:"sha256"`
	Compared    int              `json:"compared"` // runs
	From        time.Time        `json:"from"`     // when the first and the last of them began
	Until       time.Time        `json:"until"`
	Interval    string           `json:"interval"`
	Keys        []string         `json:"keys"`            // that tell the series apart
	Question    string           `json:"-"`               // what it answers, if its definition can be read
	Answers     workload.Answers `json:"answers"`         // what answers its question
	Bound       string           `json:"bound,omitempty"` // that its search keeps, if all runs have the same
	Parts       []Part           `json:"parts"`
	Phases      []string         `json:"phases"`
	Faults      []Part           `json:"faults,omitempty"` // that were injected; the operation is what was done, and to whom
	Series      []*Series        `json:"series"`
	Guarantees  []string         `json:"guarantees"`
	Verified    []string         `json:"verified,omitempty"`
	Warnings    []string         `json:"warnings,omitempty"`     // of the comparison
	RunWarnings []string         `json:"run_warnings,omitempty"` // of these runs
	Caveats     []Caveat         `json:"caveats,omitempty"`      // both in structured form, the most severe first
	FewRepeats  []string         `json:"-"`                      // those warnings that are of intervals alone
	Mixture     []string         `json:"-"`                      // those that are of experiments put together
	LeftOut     []string         `json:"-"`                      // those that are of runs which are not compared
	Runs        []*Run           `json:"-"`                      // that are compared
	Rows        []*Row           `json:"-"`
	Params      map[string]Param `json:"params,omitempty"` // of the workload, if they were asked for
	Details     Details          `json:"-"`                // of single runs, as far as they were asked for

	computed  []Caveat // the Warnings
	selected  []*Run   // complete or not
	requested []string // metrics; see Needs.Metrics
	namesake  bool     // another workload has the same name and version
	united    string   // names all that it is made of, where they are several
}

// Part is a part of a workload that has figures: an operation in a measured phase.
type Part struct {
	Phase string `json:"phase"`
	Op    string `json:"op"`
	Name  string `json:"name"` // the operation, with its phase if it is in several
}

// Answering returns the parts that the workload's question is about.
func (l *Workload) Answering() []Part {
	return slices.DeleteFunc(slices.Clone(l.Parts), func(p Part) bool { return !l.Answers.Of(p.Phase, p.Op) })
}

// AnsweringOf returns the parts that a figure of the answers is of: kinds of faults, or
// operations.
func (l *Workload) AnsweringOf(f workload.Figure) []Part {
	if !f.OfFaults() {
		return l.Answering()
	}
	of := func(p Part) bool { return len(l.Answers.Phases) == 0 || slices.Contains(l.Answers.Phases, p.Phase) }
	return slices.DeleteFunc(l.Suffered(), func(p Part) bool { return !of(p) })
}

// Executed returns the parts that threads have executed: what watchers were told
// has no throughput of a thread.
func (l *Workload) Executed() []Part {
	return slices.DeleteFunc(slices.Clone(l.Parts), func(p Part) bool { return watched(p.Op) })
}

// Ref names the workload: name@version, with its hash if another one in the
// comparison has the same.
func (l *Workload) Ref() string {
	if l.united != "" {
		return l.united
	}
	if l.namesake {
		return fmt.Sprintf("%s@%d (sha256 %.8s…)", l.Name, l.Version, l.SHA256)
	}
	return fmt.Sprintf("%s@%d", l.Name, l.Version)
}

// FileName tells the workload's files from those of others in the comparison. It
// is part of a file's name wherever the workload comes from.
func (l *Workload) FileName() string {
	name := format.FileName(l.Name)
	if l.namesake || name != l.Name {
		return fmt.Sprintf("%s-%d-%s", name, l.Version, format.FileName(fmt.Sprintf("%.8s", l.SHA256)))
	}
	return fmt.Sprintf("%s-%d", name, l.Version)
}

// Mixed reports whether one phase mixes several operations, which can then be
// added up.
func (l *Workload) Mixed() bool { return len(l.Executed()) > 1 && len(l.Phases) == 1 }

// watched reports whether samples are of what watchers were told, which no thread
// has done.
func watched(op string) bool { return op == sample.OpWatch.String() }

// Setup is a store as it was deployed for some runs.
type Setup struct {
	Store   string            `json:"store"`
	Version string            `json:"version,omitempty"`
	Nodes   int               `json:"nodes"`
	Runs    int               `json:"runs"`
	Options map[string]string `json:"options,omitempty"` // that have a value, and variables that were added, as env.NAME
}

// Measured is what a comparison is made of.
type Measured struct {
	Runs         []record.Run // the selected ones
	Verified     map[int64]record.Result
	Sampled      map[int64]record.Coverage       // runs in which read-back checked only a sample
	Unsettled    map[int64]bool                  // runs that were not measured at steady state
	Summaries    []record.Summary                // those of one run need not stand together
	Failures     []record.Failure                // of these runs
	Environments map[int64]record.Environment    // all that there are
	Definitions  map[string]*workload.Definition // by SHA-256, as far as they can be read
	Offered      map[int64]map[string]record.Offered
	Faults       []record.Fault                   // of these runs, in their order
	Costs        map[int64]map[string]record.Cost // by run and phase, if they were asked for
	Latency      bool                             // the summaries have percentiles
	Metrics      []string                         // compared in addition to the default ones
	Keep         func(*Row) bool                  // chooses among operations; nil: all
	Lost         bool                             // runs that have lost nodes are compared too
	Whatever     bool                             // runs are compared that have ended in whatever way
	Alike        bool                             // workloads that differ in their faults alone are one
	Damaged      []string                         // further warnings about selected runs that are not among Runs

	corrupt []corruptRun
}

// Of computes a comparison.
func Of(m Measured) (*Comparison, error) {
	runs := make([]*Run, len(m.Runs))
	at := make(map[int64]*Run, len(runs))
	decoder, machines := newDecoder(), machineNumbers(m.Environments)
	for i := range m.Runs {
		r := &m.Runs[i]
		run, err := decoder.run(r, m.Verified[r.ID])
		if err != nil {
			return nil, err
		}
		run.machine, run.offered, run.costs = machines[r.Environment], m.Offered[r.ID], m.Costs[r.ID]
		run.unsettled = m.Unsettled[r.ID]
		if coverage, ok := m.Sampled[r.ID]; ok {
			run.sample = &coverage
		}
		if r.Fsync > 0 {
			run.filesystem = m.Environments[r.Environment].Filesystem
		}
		runs[i] = run
		at[r.ID] = run
	}
	for _, f := range m.Faults {
		if run := at[f.RunID]; run != nil {
			run.Faults = append(run.Faults, f)
		}
	}
	for _, f := range m.Failures {
		if run := at[f.RunID]; run != nil {
			run.noteTimeout(f)
		}
	}
	// Runs are grouped, and rows follow them: there are far fewer runs.
	workloads := m.workloads(runs)
	for i, g := range workloads {
		for _, run := range g.Rows {
			run.group = i
		}
	}
	rows, used, ops := make([][]*Row, len(workloads)), make([]usage, len(workloads)), usages{}
	all := make([]Row, 0, len(m.Summaries)) // one piece of memory for all
	for i := range m.Summaries {
		s := &m.Summaries[i]
		run, selected := at[s.RunID]
		if !selected || s.Warmup || !m.compares(run) {
			continue
		}
		used[run.group] |= ops.of(s.Op) // selected or not: operations affect each other
		run.noteThroughput(s)
		run.notePhase(s.Phase)
		all = append(all, Row{run, s})
		if row := &all[len(all)-1]; m.Keep == nil || m.Keep(row) {
			rows[run.group] = append(rows[run.group], row)
		}
	}
	for i, g := range workloads {
		narrowGuarantees(g.Rows, used[i])
	}
	lost := m.leftOut(runs)
	c := &Comparison{Selected: len(runs), LeftOut: strings.Join(messages(lost), "; ")}
	c.From, c.Until = span(runs)
	loads, counted := m.loadsOf(rows)
	var intervals repeats
	var compared []*Run
	for i, g := range workloads {
		left := slices.Concat(m.incomplete(g.Rows), m.leftOut(g.Rows))
		if len(rows[i]) == 0 {
			if !slices.ContainsFunc(g.Rows, m.compares) {
				c.lacks(fmt.Sprintf("%s@%d", g.Rows[0].Workload, g.Rows[0].WorkloadVersion), messages(left))
			}
			continue
		}
		load := loads[i]
		load.selected = g.Rows
		load.LeftOut, load.computed = messages(left), ranked(unsettled(load), load.computed, left)
		intervals = intervals.and(counted[i])
		if n := len(c.Workloads); n > 0 && c.Workloads[n-1].Name == load.Name && c.Workloads[n-1].Version == load.Version {
			c.Workloads[n-1].namesake, load.namesake = true, true
		}
		c.Workloads = append(c.Workloads, load)
		compared = append(compared, load.Runs...)
	}
	c.Compared, c.Interval = len(compared), intervals.name()
	shown := compared
	if len(compared) == 0 {
		c.Absent, c.Caveats = nil, lost // Nothing covers all workloads
		shown = runs                    // why there is nothing to compare
	}
	c.Setups, c.Machines = setups(shown), machineNotes(shown, m.Environments)
	c.addCaveats(shown, m.corruptCaveats())
	if len(c.Workloads) == 1 {
		c.Guarantees, c.Verified = c.Workloads[0].Guarantees, c.Workloads[0].Verified
	} else {
		c.Guarantees, c.Verified = guarantees(compared), verified(compared)
	}
	return c, nil
}

// workloads groups runs by what they executed.
func (m Measured) workloads(runs []*Run) []selection.Group[*Run] {
	if !m.Alike {
		return selection.GroupBy(runs, "workload", "workload-version", workloadHash)
	}
	loads := map[string]string{} // by SHA-256 of the definition
	for _, run := range runs {
		of, known := loads[run.WorkloadSHA256]
		if !known {
			of = run.WorkloadSHA256
			if d := m.Definitions[of]; d != nil {
				of = d.WithoutFaults()
			}
			loads[run.WorkloadSHA256] = of
		}
		run.load = of
	}
	return selection.GroupBy(runs, loadKey)
}

// unite makes one workload of several that differ in their faults alone.
func (l *Workload) unite(several []selection.Group[*Run]) {
	var names, refs []string
	for _, g := range several {
		names, refs = append(names, g.Values[0]), append(refs, g.Values[0]+"@"+g.Values[1])
	}
	l.Name, l.SHA256, l.Question, l.united = strings.Join(names, ", "), "", "", strings.Join(refs, ", ")
	// How long its own fault lasts tells the runs of one of them apart, and not one from another.
	l.Keys = slices.DeleteFunc(l.Keys, func(key string) bool {
		varies := func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, key) }
		return strings.HasPrefix(key, selection.ParamPrefix) && slices.Contains(selection.ValuesOf(l.Runs, key), "") && !slices.ContainsFunc(several, varies)
	})
}

// lacks says why nothing of a workload is compared, if runs of it were left out.
func (c *Comparison) lacks(workload string, left []string) {
	if len(left) > 0 {
		c.noteSkipped(warning.WorkloadNotCompared.New(
			warning.String("workload", workload), warning.String("sides", ""), warning.String("reason", strings.Join(left, "; "))))
	}
}

// loadsOf computes the workloads that have rows, all at once: they share no run.
func (m Measured) loadsOf(rows [][]*Row) ([]*Workload, []repeats) {
	loads, counted, failures := make([]*Workload, len(rows)), make([]repeats, len(rows)), reasonsOf(m.Failures)
	var computing sync.WaitGroup
	for i := range rows {
		if len(rows[i]) > 0 {
			computing.Go(func() { loads[i], counted[i] = m.loadOf(rows[i], failures) })
		}
	}
	computing.Wait()
	return loads, counted
}

// loadOf computes what the rows of one workload come to.
func (m Measured) loadOf(rows []*Row, failures reasons) (*Workload, repeats) {
	runs := runsOf(rows)
	l := &Workload{
		Name: runs[0].Workload, Version: runs[0].WorkloadVersion, SHA256: runs[0].WorkloadSHA256, Compared: len(runs), Runs: runs, Rows: rows,
		Keys: selection.Series(runs), Phases: phases(rows), requested: m.Metrics,
		Guarantees: guarantees(runs), Verified: verified(runs),
	}
	l.From, l.Until = span(runs)
	l.Parts = partsOf(rows, l.Phases)
	l.Faults = faultsOf(runs, l.Phases)
	l.Answers = m.answers(l)
	if d := m.Definitions[l.SHA256]; d != nil {
		l.Question = d.Summary
	}
	l.Bound = m.bound(l)
	if several := selection.GroupBy(runs, "workload", "workload-version"); len(several) > 1 {
		l.unite(several)
	}
	for i, g := range selection.GroupBy(runs, l.Keys...) {
		for _, run := range g.Rows {
			run.group = i
		}
		l.Series = append(l.Series, &Series{Name: selection.Name(l.Keys, g.Values), Store: g.Values[0], Values: g.Values, Runs: len(g.Rows)})
	}
	for _, r := range rows {
		s := l.Series[r.group]
		s.Rows = append(s.Rows, r)
	}
	for _, s := range l.Series {
		s.summarize(l.Phases, m.Latency)
		if l.Mixed() {
			all := operation("", "", Totals(s.Rows), false)
			s.All = &all
		}
	}
	l.addFaults()
	counted := repeatsOf(l)
	fewRepeats, mixture := counted.warnings(), apartInTime(l)
	l.Interval, l.FewRepeats, l.Mixture = counted.name(), lines(fewRepeats), lines(mixture)
	l.computed = slices.Concat(fewRepeats, notFound(l), notBack(l), timeoutOutages(l), failed(l, failures), unequal(runs, len(l.Series)), mixedTransports(runs), mixture, drift(l), brief(l))
	return l, counted
}

// runsOf returns the runs of rows, each once.
func runsOf(rows []*Row) []*Run {
	var runs []*Run
	seen := map[*Run]bool{}
	for i, r := range rows {
		if i > 0 && r.Run == rows[i-1].Run || seen[r.Run] {
			continue
		}
		seen[r.Run] = true
		runs = append(runs, r.Run)
	}
	return runs
}

// phases returns the names of phases, in the order in which they come.
func phases(rows []*Row) []string {
	var names []string
	seen := map[string]bool{}
	for _, r := range rows {
		if !seen[r.Phase] {
			seen[r.Phase] = true
			names = append(names, r.Phase)
		}
	}
	return names
}

// span is from the first start of runs to the last.
func span(runs []*Run) (first, last time.Time) {
	for i, r := range runs {
		if i == 0 || r.StartedAt.Before(first) {
			first = r.StartedAt
		}
		if i == 0 || r.StartedAt.After(last) {
			last = r.StartedAt
		}
	}
	return first, last
}

// setups lists the setups of runs, by store, version, nodes and options.
func setups(runs []*Run) []Setup {
	type deployed struct {
		store, version string
		nodes          int
		setup          *driver.Setup
	}
	counts := map[deployed]int{}
	for _, run := range runs {
		counts[deployed{run.Store, run.StoreVersion, run.Nodes, run.Setup}]++
	}
	known := map[string]*Setup{}
	for d, n := range counts {
		options := maps.Clone(d.setup.Options)
		maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
		for name, value := range d.setup.Env {
			if options == nil {
				options = map[string]string{}
			}
			options[selection.EnvPrefix+name] = value
		}
		id := fmt.Sprint(d.store, d.version, d.nodes, options)
		if known[id] == nil {
			known[id] = &Setup{Store: d.store, Version: d.version, Nodes: d.nodes, Options: options}
		}
		known[id].Runs += n
	}
	var list []Setup
	for _, id := range slices.Sorted(maps.Keys(known)) {
		list = append(list, *known[id])
	}
	slices.SortStableFunc(list, func(a, b Setup) int {
		return cmp.Or(cmp.Compare(a.Store, b.Store), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Nodes, b.Nodes))
	})
	return list
}

// Stores returns the names of the stores that are compared.
func (c *Comparison) Stores() []string {
	names := map[string]bool{}
	for _, l := range c.Workloads {
		for _, s := range l.Series {
			names[s.Store] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Refs returns name@version of the workloads, each once.
func (c *Comparison) Refs() string {
	var refs []string
	for _, l := range c.Workloads {
		refs = append(refs, l.Ref())
	}
	return strings.Join(refs, ", ")
}
