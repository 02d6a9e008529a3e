// Package kinds makes figures of what was measured: each kind of chart is a
// value that says what it needs, which flags it takes and how it is made. It
// draws nothing.
package kinds

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// Kind is a kind of chart.
type Kind struct {
	Name  string
	Help  string
	Flags []string // it takes beside those of all kinds
	Needs []Input
	says  string                              // of its values; empty: medians of the runs, with whiskers
	omits func(*comparison.Workload) []string // warnings of what it does not show
	fits  func(*comparison.Workload) error    // refuses what it cannot show; nil: it can show all
	make  func(*comparison.Workload, Options) (chart.Figure, error)

	ofAnswers bool // it shows the workload's `answers`, which Options.Metric replaces
}

// Make makes a figure of what was measured. What was made of which runs it says in
// the figure's provenance, but for the program and the selection.
func (k Kind) Make(l *comparison.Workload, o Options) (chart.Figure, error) {
	if k.ofAnswers {
		var err error
		if l, err = withMetrics(l, o.Metric); err != nil {
			return chart.Figure{}, err
		}
	}
	f, err := k.make(l, o)
	if err != nil {
		return f, err
	}
	all := f.Series
	f, empty := f.WithoutEmpty()
	if len(f.Series) > 0 { // else what is missing says it of all
		f.Missing = append(f.Missing, nothingOf(l, all, empty)...)
	}
	switch {
	case k.says != "":
		f.Subtitle += "; " + k.says
	case f.Single() || l.Compared == len(l.Series):
		f.Subtitle += "; each value is of one run"
	case f.Intervals():
		f.Subtitle += "; median of the runs, whiskers show the " + l.Interval
	default:
		f.Subtitle += "; median of the runs"
	}
	if k.omits != nil {
		f.Warnings = slices.DeleteFunc(slices.Clone(f.Warnings), func(w string) bool { return slices.Contains(k.omits(l), w) })
	}
	f.Provenance = chart.Provenance{Kind: k.Name, Options: o.given(), Workload: l.Ref(), SHA256: l.SHA256}
	for _, run := range l.Runs {
		if run.UID != "" { // as all have that were archived
			f.Provenance.Runs = append(f.Provenance.Runs, run.UID)
		}
	}
	return f, nil
}

// Fits refuses what the kind cannot show, before more is read of it.
func (k Kind) Fits(l *comparison.Workload) error {
	if k.fits == nil {
		return nil
	}
	return k.fits(l)
}

// Read reads what the kind is made of beside the comparison.
func (k Kind) Read(ctx context.Context, from comparison.Detailed, l *comparison.Workload) error {
	wants := func(i Input) bool { return slices.Contains(k.Needs, i) }
	return l.Detail(ctx, from, comparison.Wanted{Quantiles: wants(Quantiles), Seconds: wants(Seconds), Moments: wants(Moments), Threads: wants(Threads)})
}

// Input is something of the selected runs that a kind is made of. What a kind
// does not name is not read.
type Input string

// The inputs. Counts and throughput are read for all kinds.
const (
	Latency Input = "latency" // percentiles of every operation
	Params  Input = "params"  // what the workload says of its parameters
	Costs   Input = "costs"   // what servers used
	Alike   Input = "alike"   // workloads that differ in their faults alone, as one
	Alone   Input = "alone"   // a run that is the only one, in whatever way it has ended

	// Of single runs.
	Quantiles Input = "quantiles" // how the latencies of every operation are distributed
	Seconds   Input = "seconds"   // what the load, the processes and events were over the time of one run
	Moments   Input = "moments"   // latencies over the time of the measured phases
	Threads   Input = "threads"   // what each thread did
)

// Options are what the flags of kinds say.
type Options struct {
	Over      string // what a sweep, a tradeoff or a history is drawn over; empty: what varies, or time
	By        string // keys that a verdict compares by, with commas between; empty: what varies first
	Versus    string // their values on the side that the others are compared with; empty: the first
	Margin    string // within which a verdict calls sides equivalent, such as 5%; empty: the default
	Published bool   // with what others have published
	Floor     bool   // with the machine's fsync
	// Metric is a comma-separated list of metrics. They replace the workload's `answers`, or are
	// added to a verdict. The comparison must have been read with the same list in Needs.Metrics.
	Metric string
}

// given are the options that were given, by name.
func (o Options) given() map[string]string {
	given := map[string]string{"over": o.Over, "by": o.By, "vs": o.Versus, "margin": o.Margin, "metric": o.Metric}
	if o.Published {
		given["published"] = "true"
	}
	if o.Floor {
		given["floor"] = "true"
	}
	maps.DeleteFunc(given, func(_, value string) bool { return value == "" })
	return given
}

// OptionsOf are the options of a provenance.
func OptionsOf(p chart.Provenance) Options {
	o := p.Options
	return Options{Over: o["over"], By: o["by"], Versus: o["vs"], Margin: o["margin"], Metric: o["metric"], Published: o["published"] == "true", Floor: o["floor"] == "true"}
}

// All are the kinds, by name.
var All = []Kind{
	{Name: "answers", Help: "the workload's primary metrics, as bars with confidence intervals",
		Flags: []string{"published", "metric"}, Needs: []Input{Latency}, ofAnswers: true, make: answers},
	{Name: "boxplot", Help: "the repeats of each series, as a box plot with one point per repeat",
		Flags: []string{"metric"}, Needs: []Input{Latency}, ofAnswers: true, says: "boxes: quartiles, with a line at the median and whiskers at the least and the greatest", make: boxplot},
	{Name: "cdf", Help: "the latency distribution of each operation and, below it, the\nfraction of slower operations on a logarithmic axis", Needs: []Input{Quantiles}, make: cdf},
	{Name: "cost", Help: "the servers' resource usage: CPU time, memory and bytes written", Needs: []Input{Costs}, make: cost},
	{Name: "fairness", Help: "each thread's fraction of the operations and its p99 latency,\nwith Jain's fairness index", Needs: []Input{Threads}, fits: severalThreads, make: fairness},
	{Name: "heatmap", Help: "latency over time, as counts of operations by end time and latency",
		Needs: []Input{Moments}, omits: ofIntervals, says: "all runs of a series added up", make: heatmap},
	{Name: "history", Help: "the workload's primary metrics over time or over a label,\nwith change points and regressions marked",
		Flags: []string{"over", "metric"}, Needs: []Input{Latency}, ofAnswers: true, omits: ofSeveralExperiments, make: history},
	{Name: "latency", Help: "latency percentiles of each operation", Flags: []string{"floor"}, Needs: []Input{Latency}, make: latency},
	{Name: "outage", Help: "write downtime after a fault and time until throughput recovered,\nas bars with confidence intervals", Needs: []Input{Alike}, fits: withFaults, make: outage},
	{Name: "recovery", Help: "the distribution of outage and recovery times of individual faults", Flags: []string{"published"}, Needs: []Input{Alike},
		says: "a step for each fault", omits: ofIntervals, fits: withFaults, make: recovery},
	{Name: "replication", Help: "throughput and latency over the number of nodes", Needs: []Input{Latency}, make: replication},
	{Name: "sweep", Help: "the workload's primary metrics over a swept parameter, the\nround-trip time between nodes, or else threads or nodes",
		Flags: []string{"over", "metric"}, Needs: []Input{Latency, Params}, ofAnswers: true, make: sweep},
	{Name: "threads", Help: "throughput per thread and in total over the number of threads", make: threads},
	{Name: "throughput", Help: "throughput per thread, as bars with confidence intervals", Flags: []string{"published"}, make: throughput},
	{Name: "timeline", Help: "one run, second by second: throughput, latency and failures, then\nCPU, memory and disk usage of each node, with events and phases",
		Needs: []Input{Seconds, Alone}, omits: ofIntervals, says: "thin lines are p50, the others p99", fits: oneRun, make: timeline},
	{Name: "tradeoff", Help: "latency against throughput, with one point per load level", Flags: []string{"over"}, Needs: []Input{Latency}, make: tradeoff},
	{Name: "verdict", Help: "differences from the baseline, with confidence intervals",
		Flags: []string{"by", "vs", "margin", "metric"}, Needs: []Input{Latency, Costs}, says: "by what share they differ, with confidence intervals", make: verdict},
}

// ofIntervals are warnings that do not weaken what shows all that runs did.
func ofIntervals(l *comparison.Workload) []string { return l.FewRepeats }

// ofSeveralExperiments are warnings that do not weaken what shows one after the other.
func ofSeveralExperiments(l *comparison.Workload) []string { return l.Mixture }

// Names returns the names of all kinds.
func Names() []string {
	var names []string
	for _, k := range All {
		names = append(names, k.Name)
	}
	return names
}

// Find finds a kind by its name.
func Find(name string) (Kind, bool) {
	if i := slices.IndexFunc(All, func(k Kind) bool { return k.Name == name }); i >= 0 {
		return All[i], true
	}
	return Kind{}, false
}

// NeedsOf returns what a comparison has to have for some kinds. Workloads are kept apart
// unless all kinds have them together.
func NeedsOf(some ...Kind) comparison.Needs {
	ofAll := func(input Input) bool {
		return !slices.ContainsFunc(some, func(k Kind) bool { return !slices.Contains(k.Needs, input) })
	}
	needs := comparison.Needs{Alike: ofAll(Alike), Alone: ofAll(Alone)}
	for _, k := range some {
		needs.Latency = needs.Latency || slices.Contains(k.Needs, Latency)
		needs.Params = needs.Params || slices.Contains(k.Needs, Params)
		needs.Costs = needs.Costs || slices.Contains(k.Needs, Costs)
	}
	return needs
}

// Fitting is the kind of chart for what varies between runs, and how it is made
// of them: what faults cost if there were any, else over the parameter that was swept if
// there is one, else over threads
// if there are several numbers of them, else as bars of what answers the
// workload's question.
func Fitting(l *comparison.Workload) (Kind, Options) {
	var swept []string
	for _, key := range l.Keys {
		if strings.HasPrefix(key, selection.ParamPrefix) || key == selection.Distance {
			swept = append(swept, key)
		}
	}
	name, options := "answers", Options{}
	perThread := slices.Equal(l.Answers.Figures, []workload.Figure{workload.FigurePerThread})
	switch {
	case len(l.Faults) > 0:
		name = "outage"
	case len(swept) == 1:
		name, options.Over = "sweep", swept[0]
	case selection.Varies(l.Runs, "threads") && perThread:
		name = "threads"
	case selection.Varies(l.Runs, "threads"):
		name, options.Over = "sweep", "threads"
	case perThread:
		name = "throughput"
	}
	kind, _ := Find(name)
	return kind, options
}

// throughput compares what one thread does in a second: bars by operation and
// setup.
func throughput(l *comparison.Workload, o Options) (chart.Figure, error) {
	f := figure("Throughput per thread", "successful operations per second and thread", l)
	f.Series = legend(l)
	panel, _ := bars(l, workload.FigurePerThread, l.Executed(), nil)
	f.Panels = []chart.Panel{panel}
	if o.Published {
		return withPublished(f, l)
	}
	return f, nil
}

// threads shows how throughput goes with the number of threads: for each
// operation per thread above and in total below.
func threads(l *comparison.Workload, _ Options) (chart.Figure, error) {
	f := figure("Throughput over threads", "per thread above, all threads together below", l)
	over := along(l, "threads")
	axis := axisOf(over.values, "")
	f.Series, f.XLabel, f.Columns = over.legend(), "threads", min(len(l.Executed()), mostPanels)
	rows := []struct {
		label string
		total bool
		of    func(*comparison.Operation) stats.Estimate
	}{
		{"ops/s per thread", false, func(o *comparison.Operation) stats.Estimate { return o.PerThread }},
		{"ops/s in total", true, func(o *comparison.Operation) stats.Estimate { return o.Throughput }},
	}
	for _, row := range rows {
		var panels []chart.Panel
		for _, part := range l.Executed() {
			values := each(over, l, func(s *comparison.Series) (e stats.Estimate) {
				if o := s.Operation(part); o != nil {
					e = row.of(o)
				}
				return e
			})
			panel := chart.Panel{YLabel: part.Name + ", " + row.label, X: axis, Marks: []chart.Mark{chart.Lines{Estimates: values}}}
			if row.total {
				panel.Marks = append(panel.Marks, ideal(axis.Places, values))
			}
			panels = append(panels, panel)
		}
		chart.Match(panels)
		f.Panels = append(f.Panels, panels...)
	}
	f.Notes = []string{"thin lines: ideal, where each thread does what it does at the least number of them"}
	return f, nil
}

// ideal is what series would come to if their throughput went with the threads, from
// their first point on.
func ideal(threads []float64, throughput chart.Estimates) chart.Proportions {
	slopes := make(chart.Proportions, len(throughput))
	for i, values := range throughput {
		if j := slices.IndexFunc(values, func(e stats.Estimate) bool { return e.N > 0 }); j >= 0 {
			slopes[i] = values[j].Value / threads[j]
		}
	}
	return slopes
}

// figure begins a figure with the caption that all kinds have.
func figure(title, subtitle string, l *comparison.Workload) chart.Figure {
	dates := l.From.UTC().Format(time.DateOnly)
	if day := l.Until.UTC().Format(time.DateOnly); day != dates {
		dates += " to " + day
	}
	return chart.Figure{
		Title:    title,
		Subtitle: subtitle,
		Caption:  slices.Concat([]string{fmt.Sprintf("%s · %s · %s (UTC)", l.Ref(), format.Count(l.Compared, "run"), dates)}, sources(l), l.Guarantees, l.Verified),
		Warnings: l.Warnings,
	}
}

// sources are where the figures come from that benchctl did not measure.
func sources(l *comparison.Workload) []string {
	var all []string
	for _, r := range l.Runs {
		if r.Origin == nil {
			continue
		}
		if source := fmt.Sprintf("%s: %s", r.Origin.Kind, r.Origin.Source); !slices.Contains(all, source) {
			all = append(all, source)
		}
	}
	return all
}

// legend names series.
func legend(l *comparison.Workload) []chart.Series {
	names := make([]chart.Series, len(l.Series))
	for i, s := range l.Series {
		names[i] = chart.Series{Words: words(l.Keys, s.Values), Store: s.Store}
	}
	return names
}

// words are what the name of a series is made of: one for each key.
func words(keys, values []string) []string {
	words := make([]string, len(keys))
	for i := range keys {
		words[i] = selection.Name(keys[i:i+1], values[i:i+1])
	}
	return words
}
