package comparison

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// DesignSource is a Source that knows which experiments could stop early, were extended or reused
// their clusters. Without it, every run counts as an independent repeat of a fixed number.
type DesignSource interface {
	Designs(ctx context.Context, experiments ...int64) ([]record.Design, error)
}

// runDesign is what the design of its experiment means for one run.
type runDesign struct {
	cluster int64        // the ID of the first run on the run's cluster; 0 unless clusters were reused
	planned *plannedSide // nil unless the experiment ran until it was decided
	looks   []int        // see experimentplan.Run.EarlierLooks
	// adaptive is the most repeats that an experiment with a budget allowed for the run's combination, or 0.
	adaptive int
	// budget is set if the experiment repeated until its headline was decided.
	budget time.Duration
	// pace is set if the experiment had a budget for its repeats.
	pace *experimentplan.Pace
	// measureFor and once are those of the planned run.
	measureFor time.Duration
	once       bool
	// skippedOn lists the stores on which the plan skips the run's workload, because they cannot run it.
	skippedOn []string
	// unreached is the planned repeats of the unfinished extension that added the run, or 0.
	unreached int
	// replaced means that a later attempt at the same planned run is selected too.
	replaced bool
	// cancelled means that the run has no result, and its extension was ended before it.
	cancelled bool
}

// plannedSide is one combination of an experiment that ran until it was decided.
type plannedSide struct {
	test       *sequentialTest
	comparison string // equal for the two sides of a pair
	deployment string // equal for sides that share a reused cluster; empty if it has none
	partial    bool   // the selection omits some of its results
	runs       []*Run // the selected runs
	repeats    int    // in the plan
}

// sequentialTest is the stopping rule of one experiment.
type sequentialTest struct {
	looks  stats.Looks // empty if the plan's workloads cannot be read
	margin float64
	most   int // the maximum number of blocks
}

// readDesigns learns the design of the selected runs' experiments, and the options that their plans imply.
// It also reads their other runs, because a failed run replaces a cluster, and a sequential test needs
// all its blocks.
func (m *Measured) readDesigns(ctx context.Context, from Source, ids []int64, workloads []record.Workload) error {
	err := m.readImpliedOptions(ctx, from)
	if err != nil {
		return err
	}
	source, ok := from.(DesignSource)
	if !ok {
		return nil
	}
	designs, err := source.Designs(ctx, m.experimentsToRead(ids)...)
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
	m.designs = map[int64]runDesign{}
	reader := designReader{runs: runs, omitted: omitted, workloads: workloads, loads: map[string]boundLoad{}, into: m.designs}
	for _, d := range designs {
		if err := reader.read(d); err != nil {
			return err
		}
	}
	return nil
}

// experimentsToRead returns the experiments of the runs, or nil for all if `ids` selects all runs.
func (m *Measured) experimentsToRead(ids []int64) []int64 {
	if len(ids) == 0 {
		return nil
	}
	experiments := map[int64]bool{}
	for i := range m.Runs {
		experiments[m.Runs[i].Experiment] = true
	}
	return slices.Collect(maps.Keys(experiments))
}

// markReplaced marks the runs that a later attempt replaces. It must follow readDesigns.
func (m *Measured) markReplaced() {
	var attempts experimentplan.Attempts
	for i := range m.Runs {
		attempts.Add(&m.Runs[i])
	}
	if m.designs == nil {
		m.designs = map[int64]runDesign{}
	}
	for i := range m.Runs {
		if id := m.Runs[i].ID; attempts.Replaced(id) {
			d := m.designs[id]
			d.replaced = true
			m.designs[id] = d
		}
	}
}

// designReader applies archived plans to their runs.
type designReader struct {
	runs      map[int64]*record.Run // lacks corrupt runs
	omitted   map[int64]bool        // not selected
	workloads []record.Workload
	loads     map[string]boundLoad // by hash and parameters
	into      map[int64]runDesign
}

// boundLoad is a workload with its parameters. It is empty if the workload cannot be read.
type boundLoad struct {
	definition *workload.Definition
	load       *load.Load
}

func (d designReader) read(archived record.Design) error {
	plan := parsePlan(archived.Plan)
	if plan.err != nil {
		return fmt.Errorf("%w: the plan of experiment %d: %w", ErrDocument, archived.Experiment, plan.err)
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
		if experimentplan.HasResult(r.State) {
			reached = max(reached, r.Position)
		}
	}
	sides, unreached := d.sidesOf(plan, used), plan.UnreachedRepeats(reached)
	var attempts experimentplan.Attempts
	for _, r := range runs {
		attempts.Add(r)
	}
	pace := plan.Pace(runs)
	clusters := map[string]int64{} // the current cluster, by deployment
	for _, r := range runs {
		side, of := sides[r.Position], runDesign{looks: plan.Runs[r.Position].EarlierLooks, unreached: unreached[r.Position]}
		if side.deployment != "" {
			if clusters[side.deployment] == 0 || replacedCluster(r) {
				clusters[side.deployment] = r.ID
			}
			of.cluster = clusters[side.deployment]
			if r.State != record.Complete {
				delete(clusters, side.deployment)
			}
		}
		if plan.Kind().Sequential {
			of.planned = side
			side.partial = side.partial || d.omitted[r.ID] && r.State == record.Complete && r.LostNodes == 0 && !attempts.Replaced(r.ID)
		} else if plan.Kind().StopsEarly && !plan.Kind().Search {
			of.adaptive = side.repeats
			of.budget = plan.Budget
			of.pace = &pace
			of.measureFor = plan.Runs[r.Position].MeasureFor
			of.once = plan.Runs[r.Position].Once
		}
		for _, skip := range plan.Skipped {
			if skip.Workload == plan.Runs[r.Position].Workload {
				of.skippedOn = append(of.skippedOn, skip.Store)
			}
		}
		of.cancelled = r.Position >= plan.Len() && !experimentplan.HasResult(r.State)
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
func (d designReader) sidesOf(plan parsedPlan, used map[string]bool) []*plannedSide {
	test := &sequentialTest{margin: plan.UntilDecided}
	sides, known, rivals := make([]*plannedSide, len(plan.Runs)), map[string]*plannedSide{}, map[string]int{}
	tests, countable := 0, true
	for position, r := range plan.Runs {
		test.most = max(test.most, r.Repeat+1)
		id := plan.series[position]
		if known[id] == nil && !plan.ReuseClusters && !plan.Kind().Sequential { // only its repeats matter
			known[id] = &plannedSide{}
		}
		if known[id] == nil {
			bound, comparison := d.bind(r, used), r.ComparisonKey()
			known[id] = &plannedSide{test: test, comparison: comparison}
			if plan.ReuseClusters && len(r.Endpoints) == 0 {
				known[id].deployment = plan.ClusterKey(position, bound.load)
			}
			countable = countable && bound.load != nil
			if countable {
				tests += rivals[comparison] * TestsPerPair(bound.definition, bound.load, r.Threads)
			}
			rivals[comparison]++
		}
		sides[position] = known[id]
		sides[position].repeats++
	}
	if plan.Kind().Sequential && countable {
		test.looks, _ = stats.PlanLooksFor(test.most, tests) // without looks, the results get a warning
	}
	return sides
}

// bind finds the workload of a planned run. After a merge, several workloads can have its name.
func (d designReader) bind(r experimentplan.Run, used map[string]bool) boundLoad {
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
	definition := parseWorkload(found)
	if definition != nil {
		if l, _, err := definition.Bind(r.Params); err == nil {
			bound = boundLoad{definition, l}
		}
	}
	d.loads[key] = bound
	return bound
}

// noteDesign attaches the design of its experiment to a run.
func (r *Run) noteDesign(d runDesign) {
	r.runDesign = d
	if d.planned != nil && !d.replaced {
		d.planned.runs = append(d.planned.runs, r)
	}
}
