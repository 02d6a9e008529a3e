package archive

import (
	"context"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
)

// remoteRuns selects the runs that had a remote host, as [testbed.IsRemote] defines it.
const remoteRuns = "select run_id from hosts where host != 'local' and host not like 'network-%'"

// RemoteHosts returns the hosts of all runs that used a remote host, by run. A run that ended before
// its hosts were archived gets those of the nearest run with the same placement, so that its failure
// counts against that series.
func (a *Archive) RemoteHosts(ctx context.Context) (map[int64][]record.Host, error) {
	const doing = "read hosts"
	all, err := readIntact(ctx, a, nil, func(ctx context.Context, ids ...int64) ([]record.Host, error) {
		filter := "where run_id in (select run_id from (" + remoteRuns + ")" + whereIn("run_id", ids) + ")"
		return read(ctx, a, doing, hostTable, filter+" order by run_id, process", ids)
	})
	if err != nil || len(all) == 0 {
		return nil, err
	}
	hosts := map[int64][]record.Host{}
	for _, h := range all {
		hosts[h.RunID] = append(hosts[h.RunID], h)
	}
	return hosts, explain(a.path, doing, a.addUnplaced(ctx, hosts))
}

// placedRun is a run with the hosts that its setup names.
type placedRun struct {
	id, experiment   int64
	state, placement string
}

// addUnplaced adds the incomplete runs that lack hosts. It prefers a run of the same experiment as the
// source, and then the latest earlier one.
func (a *Archive) addUnplaced(ctx context.Context, hosts map[int64][]record.Host) error {
	const query = `select id, experiment, state, nodes || json_extract(setup, '$.hosts', '$.node_hosts') from runs
		where instr(setup, 'hosts"') and json_valid(setup) order by id`
	var run placedRun
	var unplaced []placedRun
	placed := map[string][]placedRun{}
	err := eachRow(ctx, a.reader, query, nil, []any{&run.id, &run.experiment, &run.state, &run.placement}, func() error {
		if hosts[run.id] != nil {
			placed[run.placement] = append(placed[run.placement], run)
		} else if run.state != string(record.Complete) {
			unplaced = append(unplaced, run)
		}
		return nil
	})
	for _, run := range unplaced {
		for _, other := range placed[run.placement] {
			if hosts[run.id] == nil || other.id < run.id || other.experiment == run.experiment {
				hosts[run.id] = hosts[other.id]
			}
		}
	}
	return err
}

// withTestbeds wraps the callback of [Archive.Values], so that the key `machine` of a remote run is
// the number of its test bed.
func (a *Archive) withTestbeds(ctx context.Context, keys []string, take func(int64, []string)) (func(int64, []string), error) {
	column := slices.Index(keys, "machine")
	if column < 0 {
		return take, nil
	}
	hosts, err := a.RemoteHosts(ctx)
	if err != nil || hosts == nil {
		return take, err
	}
	environments, err := a.Environments(ctx)
	if err != nil {
		return nil, err
	}
	last := int64(0)
	for _, e := range environments {
		last = max(last, e.ID)
	}
	beds := testbed.Of(hosts, last)
	return func(run int64, values []string) {
		if bed := beds[run]; bed != nil {
			values[column] = strconv.FormatInt(bed.Number, 10)
		}
		take(run, values)
	}, nil
}
