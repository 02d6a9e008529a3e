package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Caveat is a warning about a comparison. A caveat is either computed from the results, or
// is a group of similar warnings from individual runs. A group has the severity and values
// of its worst member.
type Caveat struct {
	record.Warning
	Workload string     // name@version; empty if it is not about one workload
	Runs     int        // the number of runs in a group; 0 for a computed caveat
	Affects  []Affected // empty if it is about no particular result

	InvalidRuns int // those of Runs in which the warning is invalidating

	among int // the number of runs that a group was counted among
}

// Affected names results that a caveat applies to. An empty field matches everything.
type Affected struct {
	Workload string
	Series   string // see Series.Name
	Phase    string
	Group    string // the client group
	Op       string
	Severity record.Severity // the severity for these results, which may be lower than the caveat's severity
}

// String returns the caveat as it is printed, with its severity and code.
func (c Caveat) String() string { return warning.Line(c.Warning) }

// Covers reports whether a part is among the affected results. An empty Op in the part stands for all operations
// of the phase together.
func (a Affected) Covers(part Part) bool {
	return matchesField(a.Phase, part.Phase) && matchesField(a.Group, part.Group) && matchesField(a.Op, part.Op)
}

func matchesField(field, value string) bool { return field == "" || value == "" || field == value }

// SeverityFor returns the caveat's severity for one result, or "" if the caveat does not affect that result.
func (c Caveat) SeverityFor(workload, series string, part Part) (worst record.Severity) {
	for _, a := range c.Affects {
		inSeries := matchesField(a.Workload, workload) && matchesField(a.Series, series)
		if inSeries && a.Covers(part) && warning.Weight(a.Severity) > warning.Weight(worst) {
			worst = a.Severity
		}
	}
	return worst
}

// Narrow restates a caveat for a view that shows only some results of the workload. It returns false if the caveat
// affects none of them. A group of run warnings takes the numbers of the worst that is shown.
func (w *Workload) Narrow(c Caveat, isShown func(Affected) bool) (_ Caveat, affects bool) {
	isWhole := c.among <= len(w.Runs) && !slices.ContainsFunc(c.Affects, func(a Affected) bool { return !isShown(a) })
	if isWhole {
		return c, true
	}
	var shown []Affected
	for _, a := range c.Affects {
		if isShown(a) {
			shown = append(shown, a)
		}
	}
	if shown == nil {
		return c, false
	}
	if c.Runs > 0 {
		id := warning.Group(c.Warning)
		isOwn := func(warn record.Warning, at Affected) bool {
			at.Severity = warn.Severity
			return warn.Code == c.Code && warning.Group(warn) == id && isShown(at)
		}
		for _, g := range groupWarnings(w.Runs, []*Workload{w}, isOwn) {
			c = g.caveat(len(w.Runs))
		}
	}
	c.Affects = shown
	c.Severity = slices.MaxFunc(shown, func(a, b Affected) int { return warning.Weight(a.Severity) - warning.Weight(b.Severity) }).Severity
	return c, true
}

// NewCaveat wraps a computed warning. An affected result that has no severity inherits the
// severity of the warning.
func NewCaveat(w record.Warning, affects ...Affected) []Caveat {
	for i := range affects {
		if affects[i].Severity == "" {
			affects[i].Severity = w.Severity
		}
	}
	return []Caveat{{Warning: w, Affects: affects}}
}

// Everything is the [Affected] value that matches all results of a workload.
var Everything = Affected{}

// Attribute attributes computed caveats to the workload.
func (w *Workload) Attribute(caveats []Caveat) []Caveat {
	for i := range caveats {
		caveats[i].Workload = w.Ref()
		for j := range caveats[i].Affects {
			caveats[i].Affects[j].Workload = w.Ref()
		}
	}
	return caveats
}

// RankCaveats joins lists of caveats and sorts them, the most severe first. Caveats of equal
// severity keep their order.
func RankCaveats(lists ...[]Caveat) []Caveat {
	// A cold store comes first within its severity, because it certainly biases one side.
	var cold, others []Caveat
	for _, c := range slices.Concat(lists...) {
		if c.Code == warning.ColdStore.Code {
			cold = append(cold, c)
		} else {
			others = append(others, c)
		}
	}
	all := slices.Concat(cold, others)
	slices.SortStableFunc(all, func(a, b Caveat) int { return warning.Weight(b.Severity) - warning.Weight(a.Severity) })
	return all
}

// CaveatLines returns each caveat as it is printed: see [Caveat.String].
func CaveatLines(caveats []Caveat) []string {
	var all []string
	for _, c := range caveats {
		all = append(all, c.String())
	}
	return all
}

// CaveatMessages returns the bare message of each caveat.
func CaveatMessages(caveats []Caveat) []string {
	var all []string
	for _, c := range caveats {
		all = append(all, c.Message)
	}
	return all
}

// NoteSkipped adds warnings about workloads that are not compared.
func (c *Comparison) NoteSkipped(warnings ...record.Warning) {
	for _, w := range warnings {
		c.Absent, c.Caveats = append(c.Absent, warning.Line(w)), RankCaveats(c.Caveats, NewCaveat(w))
	}
}

// addCaveats fills in the warnings of the comparison and its workloads. The workloads'
// names must be final.
func (c *Comparison) addCaveats(runs []*ComparedRun, corrupt []Caveat) {
	all := RunCaveats(runs, c.Workloads...)
	for _, w := range c.Workloads {
		own := all
		if len(c.Workloads) > 1 {
			own = RunCaveats(w.Runs, w)
		}
		w.Warnings, w.RunWarnings = CaveatLines(w.Attribute(w.computed)), runWarningLines(own)
		w.Caveats = RankCaveats(w.computed, own)
		c.Caveats = append(c.Caveats, w.computed...)
	}
	c.Corrupt = corrupt
	c.RunWarnings = slices.Concat(CaveatLines(corrupt), runWarningLines(all))
	c.Caveats = RankCaveats(c.Caveats, corrupt, all)
}

// CorruptRun is a selected run that could not be read.
type CorruptRun struct {
	ID      int64
	Archive string // empty unless two archives are compared
}

// CorruptCaveats warns of the selected runs that could not be read.
func (m Measured) CorruptCaveats() (caveats []Caveat) {
	for _, run := range m.Corrupt {
		caveats = append(caveats, NewCaveat(warning.RunCorrupt.New(warning.String("archive", run.Archive), warning.ID("run", run.ID)))...)
	}
	for _, text := range m.Damaged {
		caveats = append(caveats, NewCaveat(warning.FromText(text))...)
	}
	return caveats
}
