package difference

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/explain"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ServerSource reads what servers reported about themselves.
type ServerSource interface {
	ServerMetrics(ctx context.Context, ids ...int64) ([]record.ServerMetric, error)
	ServerPhases(ctx context.Context, ids ...int64) ([]record.ServerPhase, error)
	Profiles(ctx context.Context, ids ...int64) ([]record.Profile, error)
}

// Explanation lists the server metrics and functions that changed most from the baseline to
// one side. It is evidence of a cause, not proof.
type Explanation struct {
	Side     string
	Compared int        // the number of values that were compared; if 0, Note gives the reason
	Evidence []Evidence // one per topic, the strongest first; then functions
	Note     string     // why there is no evidence, or what limits it
}

// Evidence is a server metric or a function that changed significantly.
type Evidence struct {
	Topic       string
	Metric      string
	Function    string
	Phase       string
	Where       string  // the configuration and the phase, if there are several
	Text        string  // such as "backend commits per write rose from 0.002 to 1.00"
	Unit        string  // seconds, bytes, or empty for a count
	Before      float64 // the median of the baseline
	After       float64
	P           float64
	Consequence bool       // the change in throughput alone could cause it
	Related     []Evidence // other metrics of the topic
}

// String describes the evidence in one line.
func (e Evidence) String() string {
	var line strings.Builder
	line.WriteString(e.Topic)
	if e.Where != "" {
		line.WriteString(" (" + e.Where + ")")
	}
	line.WriteString(": " + e.Text)
	for _, related := range e.Related {
		line.WriteString("; " + related.Text)
	}
	if e.Consequence {
		line.WriteString(" (may follow from the change in throughput)")
	}
	return line.String()
}

// maxExplained bounds the runs that are read for one side of one configuration.
const maxExplained = 40

// Explain sets the Explanations field of each element of `all`. If the differences come
// from [reader.AgainstArchive], `baseline` is the baseline archive. Otherwise it is nil.
func Explain(ctx context.Context, all []*Differences, from, baseline ServerSource) error {
	for _, d := range all {
		d.Explanations = nil
		e := explainer{
			Differences: d,
			sources:     [2]ServerSource{baseline, from},
			rows:        map[*comparison.ComparedRun][]*comparison.Row{},
			read:        map[*comparison.ComparedRun]map[string]explain.Phase{},
			places:      PlacesOf(d.Sides),
		}
		for _, r := range d.Workload.Rows {
			e.rows[r.ComparedRun] = append(e.rows[r.ComparedRun], r)
		}
		for _, side := range d.Sides[1:] {
			explanation, err := e.side(ctx, side)
			if err != nil {
				return fmt.Errorf("explain %s: %w", d.Ref, err)
			}
			d.Explanations = append(d.Explanations, explanation)
		}
	}
	return nil
}

// explainer explains the differences of one workload.
type explainer struct {
	*Differences
	sources [2]ServerSource // indexed by ArchiveSideOf
	rows    map[*comparison.ComparedRun][]*comparison.Row
	read    map[*comparison.ComparedRun]map[string]explain.Phase // caches phasesOf
	places  map[*comparison.ComparedRun]RunPlace
}

func (e explainer) side(ctx context.Context, side *Side) (Explanation, error) {
	var cases []explain.Case
	var places []Evidence // one per case
	why, scraped := "the sides have no configuration in common", false
	baseline := map[*comparison.ComparedRun]bool{}
	for _, r := range e.Sides[0].RunList {
		baseline[r] = true
	}
	for _, g := range selection.GroupBy(slices.Concat(e.Sides[0].RunList, side.RunList), e.Keys...) {
		split := slices.IndexFunc(g.Rows, func(r *comparison.ComparedRun) bool { return !baseline[r] })
		if split <= 0 {
			continue
		}
		if selection.Varies(g.Rows, "store") {
			why = "the sides are different stores, whose server metrics cannot be compared"
			continue
		}
		if onDifferentClusters(g.Rows[:split], g.Rows[split:]) {
			why = "the sides reused different clusters, so their runs are not independent repeats"
			continue
		}
		why = fmt.Sprintf("too few repeats: each side needs %d with successful operations", explain.Fewest)
		byPhase, err := e.cases(ctx, [2][]*comparison.ComparedRun{g.Rows[:split], g.Rows[split:]})
		if err != nil {
			return Explanation{}, err
		}
		for _, phase := range e.Workload.Phases {
			if c := byPhase[phase]; c.Enough() {
				cases, places = append(cases, c), append(places, Evidence{Phase: phase, Where: e.where(g.Values, phase)})
				scraped = scraped || !slices.ContainsFunc(slices.Concat(c.Sides[:]...), func(r explain.Phase) bool { return len(r.Readings) == 0 })
			}
		}
	}
	found, compared := explain.Find(cases)
	explanation := Explanation{Side: side.Name, Compared: compared, Evidence: []Evidence{}}
	for _, f := range found {
		explanation.Evidence = append(explanation.Evidence, evidenceOf(f, places[f.Case]))
	}
	switch {
	case len(cases) == 0:
		explanation.Note = why
	case compared == 0:
		explanation.Note = "some runs have no server metrics"
	case !scraped && len(found) == 0:
		explanation.Note = "some runs have no server metrics, and nothing stands out in resource usage or profiles"
	case !scraped:
		explanation.Note = "some runs have no server metrics, so only resource usage and profiles were compared"
	case len(found) == 0:
		explanation.Note = "nothing stands out in the server metrics"
	}
	return explanation, nil
}

func (e explainer) where(values []string, phase string) string {
	var words []string
	if len(e.Keys) > 0 {
		words = append(words, selection.Name(e.Keys, values))
	}
	if len(e.Workload.Phases) > 1 {
		words = append(words, "phase "+phase)
	}
	return strings.Join(words, ", ")
}

func evidenceOf(f explain.Finding, place Evidence) Evidence {
	e := place
	e.Topic = f.Topic
	e.Text = f.Text
	e.Unit = f.Unit
	e.Before = f.Before
	e.After = f.After
	e.P = f.P
	e.Consequence = f.Consequence
	if f.Function {
		e.Function = f.Name
	} else {
		e.Metric = f.Name
	}
	for _, related := range f.Related {
		e.Related = append(e.Related, evidenceOf(related, place))
	}
	return e
}

// cases reads the last runs of both sides of one configuration, by phase.
func (e explainer) cases(ctx context.Context, sides [2][]*comparison.ComparedRun) (map[string]explain.Case, error) {
	byPhase := map[string]explain.Case{}
	if min(len(sides[0]), len(sides[1])) < explain.Fewest {
		return byPhase, nil
	}
	for side, runs := range sides {
		for _, r := range runs[max(0, len(runs)-maxExplained):] {
			if e.read[r] == nil {
				phases, err := e.phasesOf(ctx, r)
				if err != nil {
					return nil, err
				}
				e.read[r] = phases
			}
			for phase, run := range e.read[r] {
				c := byPhase[phase]
				c.Sides[side] = append(c.Sides[side], run)
				byPhase[phase] = c
			}
		}
	}
	return byPhase, nil
}

// phasesOf reads the phases of a run in which operations succeeded.
func (e explainer) phasesOf(ctx context.Context, r *comparison.ComparedRun) (map[string]explain.Phase, error) {
	from, id := e.sources[ArchiveSideOf(r.ID)], r.ID%runchoice.BaselineOffset
	if from == nil {
		return nil, errors.New("the baseline archive is missing")
	}
	catalog, err := from.ServerMetrics(ctx, id)
	if err != nil {
		return nil, err
	}
	readings, err := from.ServerPhases(ctx, id)
	if err != nil {
		return nil, err
	}
	captured, err := from.Profiles(ctx, id)
	if err != nil {
		return nil, err
	}
	phases := clientResults(e.rows[r])
	counted, err := e.operationsOf(ctx, from, r)
	if err != nil {
		return nil, err
	}
	for phase, run := range phases {
		run.Block = int(e.places[r].Block)
		run.Catalog = catalog
		run.Cost = r.Costs[phase]
		run.Profiles = map[string]profiles.Table{}
		run.Ops = counted[phase].Ops
		run.Reads = counted[phase].Reads
		run.Writes = counted[phase].Writes
		run.Readings = moreslices.Filter(readings, func(p record.ServerPhase) bool { return p.Phase == phase })
		for _, p := range captured {
			if _, done := run.Profiles[p.Kind]; done || p.Phase != phase || p.Format != profiles.Pprof {
				continue
			}
			if run.Profiles[p.Kind], err = profiles.Functions(captured, id, phase, p.Kind); err != nil && !errors.Is(err, profiles.ErrNone) {
				return nil, err
			}
		}
		phases[phase] = run
	}
	return phases, nil
}

// operationsOf counts a run's operations by phase. It includes those that are not selected if
// the source has them, because the servers counted them all.
func (e explainer) operationsOf(ctx context.Context, from ServerSource, r *comparison.ComparedRun) (_ map[string]metric.Servers, err error) {
	var summaries []record.Summary
	if whole, is := from.(comparison.Source); is {
		summaries, err = whole.Figures(ctx, false, r.ID%runchoice.BaselineOffset)
	} else {
		for _, row := range e.rows[r] {
			summaries = append(summaries, *row.Summary)
		}
	}
	counted := map[string]metric.Servers{}
	for i, s := range summaries {
		phase := counted[s.Phase]
		comparison.CountOperations(&phase, &summaries[i])
		counted[s.Phase] = phase
	}
	return counted, err
}

// clientResults sums the operations of one run by phase.
func clientResults(rows []*comparison.Row) map[string]explain.Phase {
	phases := map[string]explain.Phase{}
	busy := map[string]float64{} // in seconds; an unlock adds to the time of its lock
	for _, r := range rows {
		if comparison.IsWatchDelivery(r.Op) || r.Ops <= 0 || r.Seconds <= 0 {
			continue
		}
		run := phases[r.Phase]
		run.Seconds = max(run.Seconds, r.Seconds)
		run.P99 = max(run.P99, float64(r.P99NS)/1e9)
		phases[r.Phase] = run
		busy[r.Phase] += float64(r.MeanNS) / 1e9 * float64(r.Ops)
	}
	for _, total := range comparison.Totals(rows) {
		if run, known := phases[total.Phase]; known {
			run.Ops = float64(total.Ops)
			run.Mean = busy[total.Phase] / max(run.Ops, 1)
			phases[total.Phase] = run
		}
	}
	return phases
}
