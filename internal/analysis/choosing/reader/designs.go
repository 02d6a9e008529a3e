package reader

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload"
)

// DesignSource is a Source that knows which experiments could stop early, were extended or reused
// their clusters. Without it, every run counts as an independent repeat of a fixed number.
type DesignSource interface {
	Designs(ctx context.Context, experiments ...int64) ([]record.Design, error)
}

// readDesigns learns the design of the selected runs' experiments, and the options that their plans imply.
// It also reads their other runs, because a failed run replaces a cluster, and a sequential test needs
// all its blocks.
func readDesigns(ctx context.Context, m *comparison.Measured, from comparison.Source, ids []int64, workloads []record.Workload) error {
	err := m.ReadImpliedOptions(ctx, from)
	if err != nil {
		return err
	}
	source, ok := from.(DesignSource)
	if !ok {
		return nil
	}
	designs, err := source.Designs(ctx, m.ExperimentsToRead(ids)...)
	if err != nil || len(designs) == 0 {
		return err
	}
	runs := make(map[int64]*record.Run, len(m.Runs))
	for i := range m.Runs {
		runs[m.Runs[i].ID] = &m.Runs[i]
	}
	omitted := map[int64]bool{}
	for _, d := range designs {
		for _, id := range d.Runs {
			if runs[id] == nil {
				omitted[id] = true
			}
		}
	}
	if len(omitted) > 0 {
		others, err := from.Compared(ctx, slices.Sorted(maps.Keys(omitted))...)
		if err != nil {
			return err
		}
		for i := range others {
			runs[others[i].ID] = &others[i]
		}
	}
	m.Designs = map[int64]comparison.RunDesign{}
	reader := designReader{runs: runs, omitted: omitted, workloads: workloads, loads: map[string]boundLoad{}, into: m.Designs}
	for _, d := range designs {
		if err := reader.read(d); err != nil {
			return err
		}
	}
	return nil
}

// markReplaced marks the runs that a later attempt replaces. It must follow readDesigns.
func markReplaced(m *comparison.Measured) {
	var attempts design.Attempts
	for i := range m.Runs {
		attempts.Add(&m.Runs[i])
	}
	if m.Designs == nil {
		m.Designs = map[int64]comparison.RunDesign{}
	}
	for i := range m.Runs {
		if id := m.Runs[i].ID; attempts.Replaced(id) {
			d := m.Designs[id]
			d.Replaced = true
			m.Designs[id] = d
		}
	}
}

// designReader applies archived plans to their runs.
type designReader struct {
	runs      map[int64]*record.Run // lacks corrupt runs
	omitted   map[int64]bool        // not selected
	workloads []record.Workload
	loads     map[string]boundLoad // by hash and parameters
	into      map[int64]comparison.RunDesign
}

// boundLoad is a workload with its parameters. It is empty if the workload cannot be read.
type boundLoad struct {
	definition *workload.Definition
	load       *load.Load
}

func (d designReader) read(archived record.Design) error {
	plan := comparison.ParsePlan(archived.Plan)
	if plan.Err != nil {
		return fmt.Errorf("%w: the plan of experiment %d: %w", comparison.ErrDocument, archived.Experiment, plan.Err)
	}
	var runs []*record.Run
	used := map[string]bool{}
	for _, id := range archived.Runs {
		if r := d.runs[id]; r != nil && r.Position >= 0 && r.Position < len(plan.Runs) {
			runs, used[r.WorkloadSHA256] = append(runs, r), true
		}
	}
	reached := -1
	for _, r := range runs {
		if design.HasResult(r.State) {
			reached = max(reached, r.Position)
		}
	}
	sides, unreached := d.sidesOf(plan, used), plan.UnreachedRepeats(reached)
	var attempts design.Attempts
	for _, r := range runs {
		attempts.Add(r)
	}
	pace := plan.Pace(runs)
	clusters := map[string]int64{} // the current cluster, by deployment
	for _, r := range runs {
		side, of := sides[r.Position], comparison.RunDesign{Looks: plan.Runs[r.Position].EarlierLooks, Unreached: unreached[r.Position]}
		if side.Deployment != "" {
			if clusters[side.Deployment] == 0 || replacedCluster(r) {
				clusters[side.Deployment] = r.ID
			}
			of.Cluster = clusters[side.Deployment]
			if r.State != record.Complete {
				delete(clusters, side.Deployment)
			}
		}
		if plan.Kind().Sequential {
			of.Planned = side
			intact := r.State == record.Complete && r.LostNodes == 0
			if d.omitted[r.ID] && intact && !attempts.Replaced(r.ID) {
				side.Partial = true
			}
		} else if plan.Kind().StopsEarly && !plan.Kind().Search {
			of.Adaptive = side.Repeats
			of.Budget = plan.Budget
			of.Pace = &pace
			of.MeasureFor = plan.Runs[r.Position].MeasureFor
		}
		of.Once = plan.Runs[r.Position].Once
		of.ShowsTrend = plan.Runs[r.Position].ShowsTrend()
		of.WarmCluster = plan.Runs[r.Position].WarmsUpCluster()
		of.ShortWarmUp = plan.Runs[r.Position].ShortWarmUp
		of.DefaultWarmUp = plan.Runs[r.Position].DefaultWarmUp
		for _, skip := range plan.Skipped {
			if skip.Workload == plan.Runs[r.Position].Workload {
				of.SkippedOn = append(of.SkippedOn, skip.Store)
			}
		}
		of.Cancelled = r.Position >= plan.Len() && !design.HasResult(r.State)
		d.into[r.ID] = of
	}
	return nil
}

// replacedCluster reports whether a run began by replacing a cluster that had lost a node.
func replacedCluster(r *record.Run) bool {
	return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.ClusterReplaced.Code })
}

// sidesOf returns the side of each position of a plan. `used` holds the hashes of the
// experiment's workloads.
func (d designReader) sidesOf(plan comparison.ParsedPlan, used map[string]bool) []*comparison.PlannedSide {
	test := &comparison.SequentialTest{Margin: plan.UntilDecided}
	sides := make([]*comparison.PlannedSide, len(plan.Runs))
	known := map[string]*comparison.PlannedSide{} // by series
	rivals := map[string]int{}                    // the sides so far, by comparison; each forms a pair with a further side
	tests, countable := 0, true
	for position, r := range plan.Runs {
		test.Max = max(test.Max, r.Repeat+1)
		id := plan.Series[position]
		if known[id] == nil && !plan.ReuseClusters && !plan.Kind().Sequential { // only its repeats matter
			known[id] = &comparison.PlannedSide{}
		}
		if known[id] == nil {
			bound, c := d.bind(r, used), r.ComparisonKey()
			known[id] = &comparison.PlannedSide{Test: test, Comparison: c}
			if plan.ReuseClusters && len(r.Endpoints) == 0 {
				known[id].Deployment = plan.ClusterKey(position, bound.load)
			}
			countable = countable && bound.load != nil
			if countable {
				tests += rivals[c] * difference.TestsPerPair(bound.definition, bound.load, r.Threads)
			}
			rivals[c]++
		}
		sides[position] = known[id]
		sides[position].Repeats++
	}
	if plan.Kind().Sequential && countable {
		test.Looks, _ = stats.PlanLooksFor(test.Max, tests) // without looks, the results get a warning
	}
	return sides
}

// bind finds the workload of a planned run. After a merge, several workloads can have its name.
func (d designReader) bind(r design.RunTerms, used map[string]bool) boundLoad {
	var found record.Workload
	for _, w := range d.workloads {
		if !used[found.SHA256] && strings.HasPrefix(r.Workload, w.Name) && r.Workload == fmt.Sprintf("%s@%d", w.Name, w.Version) {
			found = w
		}
	}
	key := fmt.Sprintf("%s %q", found.SHA256, r.Params)
	bound, known := d.loads[key]
	if known {
		return bound
	}
	definition := comparison.ParseWorkload(found)
	if definition != nil {
		if l, _, err := definition.Bind(r.Params); err == nil {
			bound = boundLoad{definition, l}
		}
	}
	d.loads[key] = bound
	return bound
}
