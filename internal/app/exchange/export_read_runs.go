package exchange

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
)

// source is an archive with the variants of the exported runs, which depend on their whole experiments.
type source struct {
	*archive.Archive
	variants map[int64]string
}

func newSource(ctx context.Context, from *archive.Archive, ids []int64) (source, error) {
	variants, err := from.Variants(ctx, ids...)
	return source{from, variants}, err
}

// batch is the number of runs read per query.
const batch = 256

// eachRun calls take for each run, with its machine and summaries.
func eachRun(ctx context.Context, from source, ids []int64, m *meter, take func(*run) error) error {
	machines := map[int64]record.Environment{}
	environments, err := from.Environments(ctx)
	if err != nil {
		return err
	}
	for _, e := range environments {
		machines[e.ID] = e
	}
	remote, err := from.RemoteHosts(ctx)
	if err != nil {
		return err
	}
	for some := range slices.Chunk(ids, batch) {
		runs, err := from.Runs(ctx, some...)
		if err != nil {
			return err
		}
		groups, err := from.Groups(ctx, some...)
		if err != nil {
			return err
		}
		by, err := summariesOf(ctx, from, some, groups)
		if err != nil {
			return err
		}
		offered, err := from.Offered(ctx, some...)
		if err != nil {
			return err
		}
		faults, err := faultsOf(ctx, from, some)
		if err != nil {
			return err
		}
		for i := range runs {
			if err := ctx.Err(); err != nil {
				return err
			}
			r := &run{Run: &runs[i], machine: machines[runs[i].Environment], summaries: by[runs[i].ID], groups: groups[runs[i].ID]}
			r.machine = measuredMachine(r.machine, remote[r.ID])
			r.connections = connectionsOf(r.Run)
			r.variant = textOf(from.variants[r.ID])
			r.offered = offered[r.ID]
			r.faults = faults[r.ID]
			r.mostlyFailed = r.findMostlyFailed()
			if err := take(r); err != nil {
				return err
			}
			m.run()
		}
	}
	return nil
}

func faultsOf(ctx context.Context, from source, ids []int64) (map[int64][]record.Fault, error) {
	all, err := from.Faults(ctx, ids...)
	byRun := map[int64][]record.Fault{}
	for _, f := range all {
		byRun[f.RunID] = append(byRun[f.RunID], f)
	}
	return byRun, err
}

// measuredMachine returns the machine that stands for a run. With remote hosts, that is the machine of
// the first node, or of the first load generator if the cluster is external.
func measuredMachine(controller record.Environment, hosts []record.Host) record.Environment {
	if len(hosts) == 0 {
		return controller
	}
	node := slices.IndexFunc(hosts, func(h record.Host) bool { return !record.IsClient(h.Process) })
	machine := hosts[max(node, 0)].Environment
	machine.Filesystem = controller.Filesystem // it lists those of all nodes
	return machine
}

// summariesOf returns the summaries, keyed by run. For a run with client groups it returns
// only the per-group summaries, so that no operation is counted twice.
func summariesOf(ctx context.Context, from source, ids []int64, groups map[int64]map[string][]record.Group) (map[int64][]record.Summary, error) {
	pooled, err := from.Summaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	split, err := from.GroupSummaries(ctx, ids...)
	if err != nil {
		return nil, err
	}
	by := map[int64][]record.Summary{}
	for _, s := range append(slices.DeleteFunc(pooled, func(s record.Summary) bool { return groups[s.RunID] != nil }), split...) {
		by[s.RunID] = append(by[s.RunID], s)
	}
	return by, nil
}

// eachSample calls take for each sample of a run, ordered by phase, thread and position.
func eachSample(ctx context.Context, from source, r *run, take func(*executed) error) error {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	return from.Samples(ctx, r.ID, func(h sample.Header, samples []sample.Sample) error {
		if h.Phase < 0 || h.Phase >= len(phases) {
			return fmt.Errorf("run %d has samples of an unknown phase: run `benchctl archive verify` for details", r.ID)
		}
		e := executed{phase: &phases[h.Phase], group: r.groupOf(phases[h.Phase].Name, h.Thread), thread: h.Thread}
		for i := range samples {
			e.seq, e.sample = h.First+int64(i), &samples[i]
			if err := take(&e); err != nil {
				return err
			}
		}
		return ctx.Err()
	})
}
