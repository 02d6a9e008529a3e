package archive

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Costs returns the nodes' resource usage during the whole seconds of each measured phase,
// ordered by run and phase. With no ids, it covers all runs. It omits phases that span no
// whole second or whose nodes are not separate processes.
//
// It remembers the usage of each run that has a checksum, because summing a run's seconds is slow, and one answer
// asks for the same runs several times.
func (a *Archive) Costs(ctx context.Context, ids ...int64) (costs []record.Cost, _ error) {
	const doing = "read node resource usage"
	rows, err := a.reader.QueryContext(ctx, "select id, hex(seal) from runs"+whereIn("id", ids)+" order by id", values(ids)...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	runs, err := collect(rows, func(r *sealedRun) error { return readRow(rows, &r.id, &r.seal) })
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	byRun := map[int64][]record.Cost{}
	var unread []int64
	for _, run := range runs {
		own, known := a.knownCosts.Lookup(run)
		byRun[run.id] = own
		if !known {
			unread = append(unread, run.id)
		}
	}
	for some := range slices.Chunk(unread, 1000) {
		read, err := a.sumCosts(ctx, some)
		if err != nil {
			return nil, explain(a.path, doing, err)
		}
		for _, c := range read {
			byRun[c.RunID] = append(byRun[c.RunID], c)
		}
	}
	for _, run := range runs {
		if run.seal != "" {
			a.knownCosts.Put(run, byRun[run.id])
		}
		costs = append(costs, byRun[run.id]...)
	}
	return costs, a.soundIfSmall(ctx, doing, "node_seconds")
}

// sealedRun identifies the content of a run. The seal is empty while the run may still change.
type sealedRun struct {
	id   int64
	seal string
}

func (a *Archive) sumCosts(ctx context.Context, ids []int64) ([]record.Cost, error) {
	const nodes = "(select nodes from runs where id = used.run_id)"
	rows, err := a.reader.QueryContext(ctx, `
		with whole as (
			select run_id, name, (started_ns + 999999999) / 1000000000 as first, ended_ns / 1000000000 as behind
			from phases`+whereInAnd("run_id", ids)+` warmup = 0 and ended_ns > 0 and first < behind
		), used as (
			select w.run_id, w.name, w.first, w.behind, sum(n.cpu_seconds) as cpu, max(n.rss_bytes) as rss,
				sum(n.cpu_seconds) / sum(n.seconds) as cores,
				case when count(*) = count(n.written_bytes) then sum(n.written_bytes) end as written
			from whole w join node_seconds n on n.run_id = w.run_id and n.second >= w.first and n.second < w.behind
			where n.node <> ? and n.node not glob ?
			group by w.run_id, w.name, n.node
		)
		select run_id, name, sum(cpu), sum(rss), case when count(*) = count(written) and not `+writesUncounted("used.run_id")+` then sum(written) end,
			(select coalesce(sum(t.ops), 0) from thread_seconds t
				where t.run_id = used.run_id and t.phase = used.name and t.second >= used.first and t.second < used.behind and not `+isUncounted+`),
			case when count(cores) >= `+nodes+` then max(cores) end, case when count(*) >= `+nodes+` then 1.0 * max(rss) end
		from used group by run_id, name order by run_id, name`, append(values(ids), record.ClientNode, record.ClientNode+"-[1-9]*")...)
	if err != nil {
		return nil, err
	}
	return collect(rows, func(c *record.Cost) error {
		return readRow(rows, &c.RunID, &c.Phase, &c.CPUSeconds, &c.RSSBytes, &c.WrittenBytes, &c.Ops, &c.NodeCores, &c.NodeMemory)
	})
}

// writesUncounted returns the SQL condition that a run's written bytes are zeros that mean unknown. The
// kernel counts no write to tmpfs or to an emulated disk. Only an in-memory store can truly write nothing.
func writesUncounted(run string) string {
	return `exists (select 1 from runs r join environments e on e.id = r.environment where r.id = ` + run + `
		and not exists (select 1 from node_seconds s where s.run_id = r.id and s.written_bytes > 0
			and s.node <> '` + record.ClientNode + `' and s.node not glob '` + record.ClientNode + `-[1-9]*')
		and (r.guarantees ->> '$.durability' is not 'memory' or instr(e.filesystem, 'tmpfs')))`
}

// clearUncountedWrites removes the written bytes from a run's rows if they are unknown.
func (a *Archive) clearUncountedWrites(ctx context.Context, run int64, seconds []record.NodeSecond) error {
	var uncounted bool
	err := a.reader.QueryRowContext(ctx, "select "+writesUncounted("?"), run).Scan(&uncounted)
	if uncounted {
		for i := range seconds {
			seconds[i].WrittenBytes = nil
		}
	}
	return explain(a.path, "read node-seconds", err)
}
