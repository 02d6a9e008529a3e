package comparison

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// groupsShown is the number of groups of run warnings that are printed.
const groupsShown = 12

// RunCaveats groups the warnings of runs. Groups are sorted by severity and then by their
// number of runs, both descending. `of` lists the workloads that the runs belong to, if
// any.
func RunCaveats(runs []*ComparedRun, of ...*Workload) []Caveat {
	groups := groupWarnings(runs, of, func(record.Warning, Affected) bool { return true })
	caveats := make([]Caveat, len(groups))
	for i, g := range groups {
		caveats[i] = g.caveat(len(runs))
	}
	slices.SortStableFunc(caveats, func(a, b Caveat) int {
		return cmp.Or(warning.Weight(b.Severity)-warning.Weight(a.Severity), b.Runs-a.Runs)
	})
	return caveats
}

// groupWarnings groups those warnings of the runs that `keep` accepts.
func groupWarnings(runs []*ComparedRun, of []*Workload, keep func(record.Warning, Affected) bool) (groups []*warningGroup) {
	known := map[string]*warningGroup{}
	names := storename.Of(runs)
	for _, load := range selection.GroupBy(runs, WorkloadHashKey) {
		ref, keys := seriesKeys(load.Rows, of)
		otherKeys := slices.Clone(keys)
		otherKeys = slices.DeleteFunc(otherKeys, func(key string) bool { return key == "threads" })
		for _, run := range load.Rows {
			if len(run.Warnings) == 0 {
				continue
			}
			series := selection.Name(keys, moreslices.Map(keys, run.Value))
			label := run.Label(names, keys)
			if run.Grouped() { // its threads only follow from the parameters
				label = run.Label(names, otherKeys)
			}
			for _, w := range warning.Join(run.Warnings, run.WarningDetails) {
				at := Affected{Workload: ref, Series: series}
				if w.Scope != record.ScopeNode { // otherwise the node is also missing from the later phases
					at.Phase = run.MeasuredPhase(w.Phase)
				}
				if !keep(run.asListed(w), at) {
					continue
				}
				id := warning.Group(w)
				if known[id] == nil {
					known[id] = &warningGroup{runs: map[*ComparedRun]bool{}, affects: map[Affected]int{}, seen: map[string]bool{}}
					groups = append(groups, known[id])
				}
				known[id].add(run, label, at, run.asListed(w))
			}
		}
	}
	for _, g := range groups {
		g.worst = WithNames(g.worst, names)
	}
	return groups
}

// runWarningLines formats the first groups of run warnings, followed by the number of
// omitted groups.
func runWarningLines(caveats []Caveat) []string {
	all := CaveatLines(caveats)
	if more := len(all) - groupsShown; more > 1 {
		omitted := format.Count(more, "more run warning")
		all = append(all[:groupsShown], fmt.Sprintf("and %s: `benchctl runs` counts them, `benchctl show RUN` prints them", omitted))
	}
	return all
}

// seriesKeys returns the runs' workload name and the keys that distinguish the workload's
// series. Computing the keys is expensive, so it reuses the keys of a workload in `known`
// if possible.
func seriesKeys(runs []*ComparedRun, known []*Workload) (ref string, keys []string) {
	for _, w := range known {
		if slices.Contains(w.Runs, runs[0]) {
			return w.Ref(), w.Keys
		}
	}
	return fmt.Sprintf("%s@%d", runs[0].Workload, runs[0].WorkloadVersion), SeriesKeysOf(runs)
}

// notePhases tells the compared runs their measured phases. A row's selection may depend on the later ones.
func (m *Measured) notePhases(runs map[int64]*ComparedRun) {
	for i := range m.Summaries {
		s := &m.Summaries[i]
		run := runs[s.RunID]
		if run != nil && !s.Warmup && m.compares(run) {
			run.notePhase(s.Phase)
		}
	}
}

func (r *ComparedRun) notePhase(name string) {
	if len(r.Warnings) == 0 {
		return
	}
	if r.phases == nil {
		r.phases = map[string]bool{}
	}
	r.phases[name] = true
}

// hasStoredPhase reports whether a run with warnings has results that are archived under the named phase.
func (r *ComparedRun) hasStoredPhase(name string) bool {
	for stored := range r.Renamings {
		if stored.Phase == name {
			return true
		}
	}
	return r.phases[name]
}

// MeasuredPhase returns `name` if the run has results for that phase. Otherwise it returns
// "", which stands for all phases, because a problem in a warm-up may affect all results
// of the run.
func (r *ComparedRun) MeasuredPhase(name string) string {
	if r.phases[name] {
		return name
	}
	return ""
}

// warningGroup collects warnings that have the same warning.Group.
type warningGroup struct {
	worst      record.Warning
	worstPlace string
	differ     bool     // the messages are not all equal
	places     []string // in the order of their first warning
	seen       map[string]bool
	affected   []Affected
	affects    map[Affected]int      // indexes into `affected`; the map keys have no Severity
	runs       map[*ComparedRun]bool // true if the warning invalidates the run
}

func (g *warningGroup) add(run *ComparedRun, label string, at Affected, w record.Warning) {
	place, first := warning.Place(label, w), len(g.runs) == 0
	g.differ = g.differ || !first && w.Message != g.worst.Message
	if first || warning.Compare(w, g.worst) > 0 {
		g.worst, g.worstPlace = w, place
	}
	if !g.seen[place] {
		g.seen[place], g.places = true, append(g.places, place)
	}
	g.runs[run] = g.runs[run] || w.Severity == record.SeverityInvalid
	if len(w.Ops) == 0 {
		g.affect(at, w.Severity)
	}
	for _, at.Op = range w.Ops {
		g.affect(at, w.Severity)
	}
}

func (g *warningGroup) affect(at Affected, severity record.Severity) {
	i, known := g.affects[at]
	if !known {
		i = len(g.affected)
		g.affects[at], g.affected = i, append(g.affected, at)
	}
	if warning.Weight(severity) > warning.Weight(g.affected[i].Severity) {
		g.affected[i].Severity = severity
	}
}

// caveat describes the group. `all` is the number of runs that are compared.
func (g *warningGroup) caveat(all int) Caveat {
	c := Caveat{Warning: g.worst, Runs: len(g.runs), Affects: g.affected, among: all}
	for _, invalid := range g.runs {
		if invalid {
			c.InvalidRuns++
		}
	}
	if first := g.affected[0].Workload; !slices.ContainsFunc(g.affected, func(a Affected) bool { return a.Workload != first }) {
		c.Workload = first
	}
	count := fmt.Sprintf("in %s of %s", format.Integer(c.Runs), format.Count(all, "run"))
	// A warning that was archived as plain text already names its run where necessary.
	stored := c.Code == warning.Unclassified.Code && c.Text == c.Message
	switch {
	case g.differ:
		c.Text = fmt.Sprintf("%s: %s (the worst, %s)", g.worstPlace, c.Message, count)
	case c.Runs == all && c.Phase == "" && c.Generator == "":
		c.Text = c.Message
	case stored:
		c.Text = fmt.Sprintf("%s (%s)", c.Message, count)
	case c.Runs == 1:
		c.Text = format.JoinFew(g.places, "; ") + ": " + c.Message
	default:
		c.Text = fmt.Sprintf("%s: %s (%s)", format.JoinFew(g.places, "; "), c.Message, count)
	}
	return c
}

// asListed returns a warning of the run with the severity that all views show.
func (r *ComparedRun) asListed(w record.Warning) record.Warning {
	if r.rejected {
		return w
	}
	return r.InComparison(w)
}

// RestoreSeverities lists warnings as invalid if the comparison's targets or a verdict have rejected runs because of them.
// Interference in paired runs is otherwise a caution, which would contradict the verdict. The rejected runs may
// come from another reading of the archive. It returns the workloads whose summaries are outdated.
func (c *Comparison) RestoreSeverities(byVerdict []*ComparedRun) map[*Workload]bool {
	rejected := map[int64]bool{}
	for _, r := range slices.Concat(c.Rejected, byVerdict) {
		rejected[r.ID] = true
	}
	if len(rejected) == 0 {
		return nil
	}
	changed := map[*Workload]bool{}
	var compared []*ComparedRun
	for _, w := range c.Workloads {
		compared = append(compared, w.Runs...)
		for _, r := range w.Runs {
			if rejected[r.ID] && r.Setup.Paired && !r.rejected {
				r.rejected = true
				changed[w] = true
			}
		}
	}
	if len(changed) == 0 {
		return nil
	}
	for _, w := range c.Workloads {
		own := RunCaveats(w.Runs, w)
		w.Caveats, w.RunWarnings = WithRunCaveats(w.Caveats, own), runWarningLines(own)
	}
	all := RunCaveats(compared, c.Workloads...)
	c.Caveats, c.RunWarnings = WithRunCaveats(c.Caveats, all), slices.Concat(CaveatLines(c.Corrupt), runWarningLines(all))
	return changed
}

// WithRunCaveats replaces the groups of run warnings in a list of caveats.
func WithRunCaveats(caveats, groups []Caveat) []Caveat {
	return RankCaveats(moreslices.Filter(caveats, func(c Caveat) bool { return c.Runs <= 0 }), groups)
}

// warnPooledExperiments warns of series that pool runs from several experiments, because their spread
// includes any change to the machine between the experiments.
func warnPooledExperiments(w *Workload) []Caveat {
	var mixed []Affected
	experiments := 0
	var ids []int64
	for _, s := range w.Series {
		ids = ids[:0]
		for _, r := range s.Rows {
			ids = append(ids, r.Experiment)
		}
		slices.Sort(ids)
		if n := len(slices.Compact(ids)); n > 1 {
			mixed = append(mixed, Affected{Series: s.Name})
			experiments = max(experiments, n)
		}
	}
	if len(mixed) == 0 {
		return nil
	}
	const minute = "2006-01-02 15:04"
	return NewCaveat(warning.MixedExperiments.New(warning.Int("experiments", experiments), warning.Count("rows", len(mixed), "row"),
		warning.String("from", w.From.UTC().Format(minute)), warning.String("until", w.Until.UTC().Format(minute))), mixed...)
}
