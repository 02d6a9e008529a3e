package condition

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// IsAxis is [runchoice.IsAxis].
func IsAxis(key string) bool { return runchoice.IsAxis(key) }

// OfCommon is like [Of], but omits the settings that tell the series of a store apart.
func OfCommon(w *concluded.Workload) Statement {
	all := Of(w)
	for i, f := range all {
		if f.Kind == Settings {
			runs := runsOfStore(w, f.Store)
			varied := moreslices.Filter(w.Keys, func(key string) bool { return selection.Varies(runs, key) })
			all[i].Text = describeSettings(runs, changedOptions(w, runs, nil), varied...)
		}
	}
	return slices.DeleteFunc(all, func(f Fact) bool { return f.Text == "" })
}

func runsOfStore(w *concluded.Workload, store string) []*comparison.ComparedRun {
	return moreslices.Filter(w.Runs, func(r *comparison.ComparedRun) bool { return r.Store == store })
}

// NamesExperiments reports whether the [Heading] names each store's experiments, which it does if they differ between stores.
func NamesExperiments(w *concluded.Workload) bool {
	stores := groupByStore(w.Runs)
	differs := func(g selection.Group[*comparison.ComparedRun]) bool {
		return nameExperiments(g.Rows) != nameExperiments(stores[0].Rows)
	}
	inBaseline := func(r *comparison.ComparedRun) bool { return r.Experiment >= runchoice.BaselineOffset }
	return slices.ContainsFunc(stores, differs) && !slices.ContainsFunc(w.Runs, inBaseline)
}

// Heading names the stores, the workload, and the main conditions that all its series have in common.
func Heading(w *concluded.Workload) string {
	namesExperiments := NamesExperiments(w)
	w = withUnits(w)
	all := OfCommon(w)
	rate := w.Runs[0].Params["rate"]
	for i, f := range all {
		if f.Kind == Version && namesExperiments {
			all[i].Text += " (" + nameExperiments(runsOfStore(w, f.Store)) + ")"
		}
		if f.Kind == Origin && slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Origin == nil }) {
			all[i].Text = "partly " + f.Text
		}
		if f.Kind == Mix && f.Text == describeShare(w, "rate") && offersInTotal(w, rate) {
			all[i].Text = rate + " requests/s"
		}
	}
	varied := map[Kind]bool{
		Nodes:   selection.Varies(w.Runs, "nodes"),
		Threads: selection.Varies(w.Runs, "threads"),
		Values:  selection.Varies(w.Runs, selection.ParamPrefix+sizeParam),
		Reads:   ReadMode(w.Runs) == "",
	}
	all = slices.DeleteFunc(all, func(f Fact) bool { return varied[f.Kind] })
	subject := finding.List(all.Texts(Version, Settings)) + format.If(all.Only(Nodes) != nil, " on "+all.Phrase(Nodes))
	rest := format.JoinNames(
		w.ShortRef(),
		all.Phrase(Threads, Connections, Coordination, Mix, Values, Faults),
		format.If(writesWithFsync(w), "writes with fsync"),
		all.Phrase(Reads, Emulated, Period, Memory, Members, Origin),
	)
	return subject + format.If(rest != "", ": "+rest)
}

func nameExperiments(runs []*comparison.ComparedRun) string {
	const maxNamed = 3
	var ids []string
	for _, g := range selection.GroupBy(runs, "experiment") {
		ids = append(ids, g.Values[0])
	}
	if len(ids) > maxNamed {
		return format.Count(len(ids), "experiment")
	}
	return "experiment" + format.If(len(ids) > 1, "s") + " " + finding.List(ids)
}

func writesWithFsync(w *concluded.Workload) bool {
	writes := func(p comparison.Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.Writes()
	}
	skips := func(r *comparison.ComparedRun) bool {
		return r.Guarantees.Durability != driver.DurableFsync || locksInMemory(w, r)
	}
	return slices.ContainsFunc(w.Parts, writes) && !slices.ContainsFunc(w.Runs, skips)
}

// withUnits returns a copy of a workload that knows the units of its parameters, which only some queries ask for.
func withUnits(w *concluded.Workload) *concluded.Workload {
	if w.Params != nil || w.Details.Definition == nil {
		return w
	}
	described := w.Copy()
	described.Params = map[string]comparison.Param{}
	for _, p := range w.Details.Definition.Params {
		described.Params[p.Name] = comparison.Param{Unit: p.Unit}
	}
	return described
}

// groupByStore returns the runs of each store, in the order in which the stores are shown.
func groupByStore(runs []*comparison.ComparedRun) []selection.Group[*comparison.ComparedRun] {
	return storename.ByStore(storename.SidesOf(runs), selection.GroupBy(runs, "store"), func(g selection.Group[*comparison.ComparedRun]) string {
		return g.Values[0]
	})
}
