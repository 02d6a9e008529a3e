package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// addLimits names what limited each series.
func (s *Summary) addLimits(w *comparison.Workload) {
	if !w.HasEvidence() {
		return
	}
	var all []hardware.Limit
	known := map[string]string{}
	for _, series := range w.Series {
		limit := series.Limit()
		if limit != "" {
			known[series.Name] = limit
		}
		all = append(all, hardware.Limit(limit))
	}
	if len(known) == 0 {
		return
	}
	s.Limits = known
	s.Findings.Limits = finding.StateLimits(all, comparison.SharedCores(w.Runs) > 0, "")
	s.Notes = append(s.Notes, cmp.Or(s.Findings.Limits, "No resource is known to have limited the results."))
}

// noteReservedMemory names the setting behind the memory usage, if the result table shows that metric.
func (s *Summary) noteReservedMemory(w *comparison.Workload) {
	shown := w.Answers.Has(metric.Memory) || slices.Contains(w.Requested, metric.Memory)
	if shown && w.ReservedMemory() != "" {
		s.Notes = append(s.Notes, format.Capitalize(finding.StateReservedMemory(w.ReservedMemory()))+".")
	}
}

// Summary is the conclusion about one workload. The terminal, reports, charts and the web
// UI all show it, and it is computed from the same cells as the tables of differences.
type Summary struct {
	Workload string // name@version
	// Targets says who meets the required targets and who does not. It precedes the sentences. It is
	// set once the targets have been judged.
	Targets    string
	Headline   string   // the main finding with its conditions, without intervals or a full stop
	Sentences  []string // the conclusion; the first sentence is short, and the next has its conditions
	Guarantees string   // one sentence on the guarantees that the workload uses
	// Basis names the runs that the conclusion rests on, the selected runs that it omits, and
	// how to see those. It is empty if the conclusion rests on all compared runs.
	Basis string
	// Changes lists the experiments that contradict each other, the newest first.
	Changes []Contradiction
	// Experiments holds the findings of the selected experiments that the conclusion does not speak
	// for, the newest first. It is set by concluded.Comparison.Summarize.
	Experiments []ExperimentFinding
	// Notes are sentences of background: how the results were measured and summarized.
	Notes []string
	// RepeatsNeeded estimates the number of repeats needed to decide the cases that are
	// reported as inconclusive. See stats.Difference.RepeatsToDecide.
	RepeatsNeeded int
	// Command is a command line that runs RepeatsNeeded repeats, or extends the experiment. It is
	// empty unless a single command measured all runs, and the number is practical. If the sides are
	// not like for like, it runs the experiment with the settings that make them so, if any are known.
	// If the headline is decided but has missed its precision, it repeats the experiment with more rounds.
	Command string
	Invalid []comparison.Caveat  // the warnings that invalidate the conclusion
	Caveat  *comparison.Caveat   // the most severe of the other warnings about the conclusion
	Metric  comparison.RunMetric // the primary metric
	Margin  float64              // for equivalence, as a fraction
	Keys    []string             // the keys that distinguish the rankings
	Ranking []Ranking            // one per case; empty if nothing is compared
	Matrix  *Matrix              // set if at least two of store, nodes and threads vary
	// Setups ranks the stores in each setup, over all operations where these agree. If it is set, the
	// sentences state these rankings.
	Setups []Ranking
	// Limits names the resource that limited each series, where that is known. See [comparison.Series.Limit].
	Limits      map[string]string
	Waits       []Wait       // set if emulated latencies vary
	Suggestions []Suggestion // set by concluded.Comparison.Summarize
	// NotAtLimit names the stores whose throughput still rose at the main setup's thread count. Only an
	// experiment that repeats until its headline is decided has it.
	NotAtLimit []string

	// Differences is the comparison behind the ranking, or nil.
	Differences *difference.Differences
	// Brief is the main finding in one short sentence, for a list of workloads.
	Brief string
	// Findings holds the typed values from which the sentences are written.
	Findings *finding.Findings

	of     *comparison.Workload    // the basis
	asked  *difference.Differences // over all selected runs; nil for a default summary
	unlike bool                    // some sides differ in guarantees, transport or premise

	mainTests []difference.Compared // behind the headline, if it describes the main setup

	unfinished    *Unfinished
	extendTo      int // the repeats to which Command extends the experiment, or 0
	couldBePaired bool
	paired        bool // all sides were measured in alternating slices
}

// Text returns the conclusion and the guarantees as one paragraph.
func (s *Summary) Text() string {
	return strings.TrimSpace(s.Targets + " " + strings.Join(s.Sentences, " ") + " " + s.Guarantees)
}

// LikeForLike reports whether the sides of every case have the same guarantees and transport, and
// the same session timeout and lock storage where these decide the result.
func (s *Summary) LikeForLike() bool {
	return !s.unlike
}

// Circumstances holds what the advice of a summary depends on, besides the results.
type Circumstances struct {
	Experiments []record.Experiment   // with their commands; may be nil
	Unfinished  *Unfinished           // nil unless the experiment behind the summary has runs left
	Extension   *difference.Extension // nil unless that experiment is known to be extendable
	Previous    *Summary              // an earlier summary of the workload, or nil
}

// Advise adds the findings of single experiments to the summary of a workload, and says what to run next.
func (s *Summary) Advise(w *comparison.Workload, given Circumstances) {
	commands := map[int64]string{}
	for _, e := range given.Experiments {
		commands[e.ID] = nextcommand.WithShippedSuite(e.Command)
	}
	s.addExperiments(given.Previous)
	s.keepGoal(given.Previous)
	used := cmp.Or(s.of, w)
	command := commands[used.Runs[0].Experiment]
	oneCommand := !slices.ContainsFunc(used.Runs, func(r *comparison.ComparedRun) bool { return commands[r.Experiment] != command || r.Origin != nil })
	s.suggest(used, format.If(oneCommand, command))
	if given.Unfinished != nil {
		s.unfinished = given.Unfinished
		s.Command = given.Unfinished.Command
		return
	}
	if oneCommand {
		s.adviseFairSettings(used, given.Experiments)
	}
	if oneCommand && s.needsRerun() {
		s.adviseRerun(used, command)
		if given.Extension != nil {
			s.AdviseExtension(w, *given.Extension)
		}
	}
	s.Command = cmp.Or(s.Command, s.Findings.SharpeningCommand())
}

// Asked returns the differences that the summary was computed from, over all selected runs. It is nil if nothing is compared.
func (s *Summary) Asked() *difference.Differences { return s.asked }

// tooShort names the parameters that the workload's warnings say to lengthen.
func tooShort(w *comparison.Workload) (params []string) {
	for _, c := range w.Caveats {
		switch c.Code {
		case warning.ShortPhase.Code:
			params = append(params, "duration", "warmup")
		case warning.NotSteady.Code, warning.ColdStore.Code:
			params = append(params, "warmup")
		}
	}
	return params
}

// Of computes the summary of the sides that [difference.Criteria.Split] would compare by default.
func Of(w *comparison.Workload) *Summary {
	if part := w.Basis(); part != w {
		return Of(part)
	}
	key := difference.Contrast(w)
	if key == "" {
		return summary(w, nil)
	}
	return OfDifferences(difference.Compare(w, []string{key}, 0))
}

// OfDifferences computes the summary of judged differences, from the runs of their [comparison.Workload.Basis].
func OfDifferences(d *difference.Differences) *Summary {
	s := summarize(d.JudgedOnBasis())
	s.asked = d
	s.nameSidesAsAsked()
	return s
}

func summarize(d *difference.Differences) *Summary {
	w := d.Workload
	s := summary(w, d)
	setup := difference.VaryingKeysByKind(w)[difference.BySetup]
	if (len(s.Ranking) == 0 || variesOwnSettings(d)) && len(setup) > 0 && slices.Equal(d.By, []string{"store"}) {
		// The stores have no setup in common, for example because one store's option is
		// swept.
		return summary(w, difference.Compare(w, append([]string{"store"}, setup...), d.Margin))
	}
	return s
}

// summary summarizes judged differences, or the workload's series if d is nil.
func summary(w *comparison.Workload, d *difference.Differences) *Summary {
	basis := describeBasis(w)
	s := &Summary{Workload: w.Ref(), Metric: w.Primary(), Differences: d, Basis: basis.String(), Findings: &finding.Findings{}, of: w}
	s.Changes = contradictions(w)
	s.Targets = strings.Join(targetcheck.Findings(w), " ")
	caveats := w.Caveats
	if d != nil {
		caveats = d.Caveats
		if t := d.Table(d.Primary); t != nil && !w.LostNodes() && !d.BetweenLoads() {
			s.Keys, s.Margin, s.Ranking = d.Keys, d.Margin, Rankings(d, t)
			s.addGroupRankings(w)
			skipsMatrix := w.NoScaling && slices.Equal(d.By, []string{"store"})
			if !skipsMatrix && !metric.Of(s.Metric.Name).Anomaly { // a matrix consists of ratios, and these metrics are often zero
				s.Matrix = matrix(withoutSharing(w), d)
			}
		}
	}
	s.conclude(w)
	s.addVariation(w)
	s.Findings.HasHistory = basis.HasHistory
	s.Findings.SharedCores = comparison.SharedCores(w.Runs)
	s.addLimits(w)
	s.addMainLimit(w)
	s.noteReservedMemory(w)
	s.Waits = waits(w)
	s.pickCaveats(w, caveats)
	return s
}
