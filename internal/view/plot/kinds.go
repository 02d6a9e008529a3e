package plot

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// Kind is a kind of chart.
type Kind struct {
	Name  string
	Help  string
	Flags []string // in addition to the flags that all kinds take
	Needs []Input

	question string                                            // the title if the figure has no claim that fits one line
	says     string                                            // explains the values in the footer; empty for averages
	omits    func(*concluded.Workload, comparison.Caveat) bool // reports whether a warning does not apply to this kind
	fits     func(*concluded.Workload) error                   // rejects unsuitable workloads; nil accepts all
	make     maker

	// form replaces make in the kinds that the [builder] draws.
	form func(*concluded.Workload, Options) (form, error)

	ordinary *Kind // replaces a kind that is ofSizing for the runs of other experiments

	ofAnswers bool // the kind shows the workload's `answers`, unless Options.Metric replaces them
	described bool // make writes the subtitle and the footer itself
	ofSizing  bool // the kind shows the verdict of the sizing experiments among the runs
	unmarked  bool // no mark stands for one result, so a note names the marked results
	noOutages bool // the kind shows no outage, unless Options.Metric names one
}

type maker func(*concluded.Workload, Options) (chart.Figure, error)

// formFor returns k.ordinary if the workload is to be drawn as ordinary runs and not as a sizing. Otherwise it returns k.
func (k Kind) formFor(w *concluded.Workload) Kind {
	if k.ordinary == nil {
		return k
	}
	ordinary := *k.ordinary
	ordinary.Name = k.Name
	if len(w.Sizings()) > 0 && (slices.ContainsFunc(w.Basis().Runs, (*comparison.ComparedRun).OfSizing) || ordinary.Fits(w) != nil) {
		return k
	}
	return ordinary
}

// Fits returns an error if the kind cannot show the workload. Call it before Read to avoid
// needless reading.
func (k Kind) Fits(w *concluded.Workload) error {
	k = k.formFor(w)
	if k.fits == nil {
		return nil
	}
	return k.fits(k.charted(w))
}

// Read reads the per-run data that the kind needs in addition to the comparison.
func (k Kind) Read(ctx context.Context, from sizing.Detailed, w *concluded.Workload) error {
	if err := condition.Read(ctx, from, w); err != nil {
		return err
	}
	k = k.formFor(w)
	if !k.needsRunData() {
		return nil
	}
	wants := func(i Input) bool { return slices.Contains(k.Needs, i) }
	w = k.charted(w)
	if source, judges := from.(targetcheck.Source); judges && wants(targetResults) {
		var err error
		w.Details.Targets, err = targetcheck.Results(ctx, w.Workload, source)
		return err
	}
	return reader.Details(ctx, w.Workload, from, reader.Wanted{
		Quantiles: wants(Quantiles),
		Seconds:   wants(Seconds),
		Moments:   wants(Moments),
		Threads:   wants(Threads),
		PerSecond: wants(perSecond),
		Faults:    wants(faultCourses),
	})
}

// Input is a type of data that a kind needs. Only the inputs that a kind lists are read.
type Input string

// The inputs. Counts and throughput are read for all kinds.
const (
	Latency Input = "latency" // percentiles of every operation
	Costs   Input = "costs"   // the servers' resource usage
	Alike   Input = "alike"   // merge workloads that differ only in their faults
	Alone   Input = "alone"   // if only one run is selected, include it in any state

	// Per-run data.
	Quantiles Input = "quantiles" // the latency distribution of every operation
	Seconds   Input = "seconds"   // one run's timeline of load, resource usage and events
	Moments   Input = "moments"   // latency over time in the measured phases
	Threads   Input = "threads"   // per-thread totals

	perSecond     Input = "per-second" // the operations in each second of every run
	faultCourses  Input = "faults"     // the writes after each series' faults
	targetResults Input = "targets"    // who meets each target
)

// All lists the kinds, sorted by name.
var All = withBriefFlag([]Kind{
	{
		Name:     "answers",
		question: "How do the stores compare?",
		Help:     "the workload's own chart: bars of its primary metrics, a sweep,\na timeline or its targets",
		Flags:    []string{"published", "metric"},
		Needs:    []Input{Latency, Costs},
		form:     answersForm,
	},
	{
		Name:     "boxplot",
		question: "How much do repeated runs differ?",
		Help:     "the repeats of each series, as a box plot with one point per repeat",
		Flags:    []string{"metric"},
		Needs:    []Input{Latency},
		says:     "boxes show the quartiles and the median, and whiskers the minimum and maximum",
		form:     boxplotForm,
	},
	{
		Name:      "cdf",
		noOutages: true,
		question:  "How long does a request take?",
		Help:      "the latency distribution of each operation, with its tail",
		Needs:     []Input{Latency, Costs, Quantiles},
		form:      cdfForm,
	},
	{
		Name:      "cost",
		noOutages: true,
		question:  "Which resources do the servers use?",
		Help:      "the servers' resource usage: CPU time, memory and bytes written",
		Flags:     []string{"metric"},
		Needs:     []Input{Costs},
		make:      resourceUsage,
	},
	{
		Name:      "failover",
		question:  "What happens when the leader fails?",
		Help:      "each store's writes after a fault, on one time axis; for a sizing\nexperiment, the requests served in time when the leader failed",
		Needs:     []Input{Latency},
		ordinary:  &Kind{question: "How long does a fault stop the writes?", Needs: []Input{faultCourses}, fits: withFaults, form: faultsForm},
		ofSizing:  true,
		described: true,
		fits:      withFailover,
		make:      failover,
	},
	{
		Name:      "fairness",
		unmarked:  true,
		noOutages: true,
		question:  "Do all threads get an even share?",
		Help:      "each thread's fraction of the operations and its p99 latency,\nwith Jain's fairness index",
		Needs:     []Input{Threads},
		omits:     isOfIntervals,
		fits:      severalThreads,
		make:      fairness,
	},
	{
		Name:     "grid",
		question: "What do the two parameters change?",
		Help:     "one metric against two swept parameters, as a grid of coloured\ncells for each store or setup, and their ratio to the baseline",
		Flags:    []string{"over", "vs", "margin", "metric"},
		Needs:    []Input{Latency, Costs},
		omits:    isOfIntervals,
		make:     grid,
	},
	{
		Name:     "hardware",
		question: "Does the hardware change the order of the stores?",
		Help:     "the primary metric against emulated disks or networks",
		Flags:    []string{"metric"},
		Needs:    []Input{Latency, Costs},
		fits:     withHardware,
		form:     hardwareForm,
	},
	{
		Name:      "headroom",
		question:  "How much load can each cluster take?",
		Help:      "for a sizing experiment, each candidate's latency against\nmultiples of the load",
		ofSizing:  true,
		described: true,
		fits:      withSizing,
		make:      ofMainSize(headroom),
	},
	{
		Name:     "heatmap",
		unmarked: true,
		question: "How does the latency change during a run?",
		Help:     "latency over time, as counts of operations by end time and latency",
		Needs:    []Input{Moments},
		omits:    isUnrelatedToCourse,
		says:     "a panel counts the successful requests of all its runs",
		make:     heatmap,
	},
	{
		Name:      "history",
		question:  historyQuestion,
		Help:      "every setup over time, with its changes, and markers for\nversions, options, machines and notes",
		Flags:     []string{"by", "over", "margin", "metric", "change"},
		Needs:     []Input{Latency, Costs},
		ofAnswers: true,
		described: true,
		make:      historyOfWorkload,
	},
	{
		Name:      "latency",
		noOutages: true,
		question:  "How long does a request take?",
		Help:      "latency percentiles of each operation",
		Flags:     []string{"floor", "metric"},
		Needs:     []Input{Latency, Costs},
		form:      latencyForm,
	},
	{
		Name:     "outage",
		question: "How long does a fault stop the writes?",
		Help:     "write downtime after a fault and time until throughput recovered,\nas bars with confidence intervals",
		Needs:    []Input{Alike},
		fits:     withFaults,
		make:     outage,
	},
	{
		Name:     "recovery",
		question: "How long does each recovery take?",
		Help:     "the outage and recovery time of each fault, as bars or a distribution",
		Flags:    []string{"published"},
		Needs:    []Input{Alike},
		omits:    isOfIntervals,
		fits:     withFaults,
		make:     recovery,
	},
	{
		Name:      "replication",
		noOutages: true,
		question:  "What do more nodes cost?",
		Help:      "the speed of each cluster size or, on shared cores, its cost",
		Flags:     []string{"metric"},
		Needs:     []Input{Latency, Costs},
		form:      replicationForm,
	},
	{
		Name:     "stability",
		unmarked: true,
		question: "How steady is the throughput?",
		Help:     "the throughput of each series over time, with its slowest second",
		Needs:    []Input{Latency, perSecond},
		omits:    isUnrelatedToCourse,
		says:     "each line is one run, with a marker on its slowest second",
		fits:     withSeconds,
		make:     stability,
	},
	{
		Name:     "sweep",
		question: "What do the settings change?",
		Help:     "the primary metrics against one parameter or setting",
		Flags:    []string{"over", "metric"},
		Needs:    []Input{Latency, Costs},
		form:     sweepForm,
	},
	{
		Name:     "target",
		question: "Which clusters meet the target?",
		Help:     "each setup's worst value, as bars against each target; for a\nsizing experiment, at the required load",
		Needs:    []Input{Latency, Costs},
		ordinary: &Kind{
			question: "Which setups meet the targets?",
			says:     "each bar is the worst value of its runs",
			Needs:    []Input{targetResults},
			omits:    isOfIntervals,
			fits:     withTargets,
			make:     targetsOfRuns,
		},
		ofSizing:  true,
		described: true,
		fits:      withSizing,
		make:      ofMainSize(againstTarget),
	},
	{
		Name:      "threads",
		noOutages: true,
		question:  threadsQuestion,
		Help:      "throughput against the number of threads",
		Flags:     []string{"metric"},
		Needs:     []Input{Latency, Costs},
		form:      threadsForm,
	},
	{
		Name:      "throughput",
		noOutages: true,
		question:  "How do the stores compare?",
		Help:      "the stores' throughput in each setup, as bars with leads",
		Flags:     []string{"published", "metric"},
		Needs:     []Input{Latency, Costs},
		form:      answersForm,
	},
	{
		Name:      "timeline",
		question:  "What happened during the run?",
		Help:      "one run, second by second: throughput, latency and failures, then\nCPU, memory and disk usage of each node, with events and phases",
		Flags:     []string{"server-metric"},
		Needs:     []Input{Seconds, Alone},
		described: true,
		fits:      oneRun,
		make:      timeline,
	},
	{
		Name:      "tradeoff",
		noOutages: true,
		question:  "How much latency does more throughput cost?",
		Help:      "latency against throughput, with one point per load level",
		Flags:     []string{"over", "metric"},
		Needs:     []Input{Latency, Costs},
		form:      tradeoffForm,
	},
	{
		Name:     "verdict",
		unmarked: true,
		question: verdictQuestion,
		Help:     "each group's lead over the baseline in the primary metric,\nwith its confidence interval and verdict",
		Flags:    []string{"by", "vs", "margin", "metric"},
		Needs:    []Input{Latency, Costs},
		omits:    isOfIntervals,
		make:     verdictFigure,
	},
})

func withBriefFlag(all []Kind) []Kind {
	for i := range all {
		all[i].Flags = append(all[i].Flags, "brief")
	}
	return all
}

// isOfIntervals recognizes the warning about too few repeats, which does not apply to charts without
// confidence intervals of averages.
func isOfIntervals(_ *concluded.Workload, c comparison.Caveat) bool {
	return c.Code == warning.FewRepeats.Code
}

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

// NeedsOf returns the data that a comparison must read for the given kinds. Workloads are
// merged only if every kind lists the input [Alike].
func NeedsOf(some ...Kind) difference.Needs {
	ofAll := func(input Input) bool {
		return !slices.ContainsFunc(some, func(k Kind) bool { return !slices.Contains(k.Needs, input) })
	}
	needs := difference.Needs{Alike: ofAll(Alike), Alone: ofAll(Alone)}
	needs.Params = true // every subtitle gives the units of the parameters
	for _, k := range some {
		needs.Latency = needs.Latency || slices.Contains(k.Needs, Latency)
		needs.Costs = needs.Costs || slices.Contains(k.Needs, Costs)
	}
	return needs
}
