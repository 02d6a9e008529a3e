package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// The least data from which node-cpu is derived. Earlier releases counted CPU time in ticks of 10 ms.
const (
	fewestDerivedSeconds = 3
	minDerivedCPU        = 0.2 // seconds
)

// NodeCPU returns the metric node-cpu of the given runs, or of all runs, ordered by run and phase.
// For an unpaired phase without a recorded value, it derives one from the whole seconds, provided that
// every node ran and was sampled in all of them.
func (a *Archive) NodeCPU(ctx context.Context, ids ...int64) ([]record.PhaseValue, error) {
	return readIntact(ctx, a, ids, a.readNodeCPU)
}

func (a *Archive) readNodeCPU(ctx context.Context, ids ...int64) ([]record.PhaseValue, error) {
	const doing = "read the CPU time of the busiest node"
	twice, err := a.readCountedTwice(ctx, ids)
	if err != nil {
		return nil, err
	}
	var args []any
	args = append(args, values(ids)...)
	args = append(args, metric.NodeCPU)
	args = append(args, values(ids)...)
	args = append(args, fewestDerivedSeconds, metric.NoNodeCPUEvent, record.ClientNode, record.ClientNode+"-[1-9]*", minDerivedCPU)
	rows, err := a.reader.QueryContext(ctx, `
		with recorded as materialized (
			select run_id, phase, value from phase_values`+whereInAnd("run_id", ids)+` name = ?
		), whole as materialized (
			select p.run_id, p.name, r.nodes, (p.started_ns + 999999999) / 1000000000 as first, p.ended_ns / 1000000000 as behind
			from phases p join runs r on r.id = p.run_id`+whereInAnd("p.run_id", ids)+` p.warmup = 0 and behind - first >= ?
				and not coalesce(r.setup ->> 'paired', 0)
				and (p.run_id, p.name) not in (select run_id, phase from recorded)
				and not exists (select 1 from events e where e.run_id = p.run_id and e.at_ns between p.started_ns and p.ended_ns
					and e.kind in (?, 'node-started', 'node-stopped', 'node-killed', 'node-exited'))
		), used as (
			select w.*, sum(n.cpu_seconds) as cpu, count(*) as sampled, sum(n.seconds) as covered
			from whole w cross join node_seconds n on n.run_id = w.run_id and n.second >= w.first and n.second < w.behind
			where n.node <> ? and n.node not glob ?
			group by w.run_id, w.name, n.node
		), busiest as (
			select run_id, name, first, behind, max(cpu) as cpu from used
			where sampled = behind - first and abs(covered / sampled - 1) <= 0.05 -- late samples cover other operations
			group by run_id, name having count(*) = max(nodes) and max(cpu) >= ?
		)
		select run_id, phase, value, 1 from recorded
		union all
		select b.run_id, b.name, b.cpu * 1e9 / sum(t.ops), 0
		from busiest b cross join thread_seconds t on t.run_id = b.run_id and t.phase = b.name and t.second >= b.first and t.second < b.behind
		where not `+isUncounted+` group by b.run_id, b.name having sum(t.ops) > 0
		order by 1, 2`, args...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := collect(rows, func(v *record.PhaseValue) error {
		v.Name = metric.NodeCPU
		var recorded int64 // 0 or 1
		err := readRow(rows, &v.RunID, &v.Phase, &v.Value, &recorded)
		if recorded != 0 {
			v.Value, _ = twice.convertValue(*v)
		}
		return err
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	for _, v := range found {
		if !finite(v.Value) {
			return nil, a.disagree(doing, "%s of phase %s of run %d is %v", v.Name, v.Phase, v.RunID, v.Value)
		}
	}
	return found, a.soundIfSmall(ctx, doing, "node_seconds")
}
