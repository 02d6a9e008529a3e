package archive

import (
	"context"
	"encoding/json"

	"github.com/benchctl/benchctl/internal/model/record"
)

// ServerReadings returns the curated metrics with the given names, for the given runs or for all
// runs.
func (a *Archive) ServerReadings(ctx context.Context, metrics []string, ids ...int64) (found record.ServerReadings, err error) {
	names, err := json.Marshal(metrics)
	if err != nil {
		return found, err
	}
	named, arguments := whereInAnd("run_id", ids)+" metric in (select value from json_each(?))", append(values(ids), string(names))
	err = serverMetricTable.each(ctx, a.reader, named, arguments, func(m *record.ServerMetric) error {
		found.Metrics = append(found.Metrics, *m)
		return nil
	})
	if err == nil {
		err = serverPhaseTable.each(ctx, a.reader, named, arguments, func(p *record.ServerPhase) error {
			found.Phases = append(found.Phases, *p)
			return nil
		})
	}
	if err == nil {
		found.Losses, err = a.serverLosses(ctx, ids)
	}
	if err != nil {
		return found, explain(a.path, readingServerMetrics, err)
	}
	return found, a.soundIfSmall(ctx, readingServerMetrics, serverPhaseTable.name)
}

// serverLosses finds the phases whose server metrics lack some of a node's work. The only record
// of a failed scrape is an event, whose detail names the phase.
func (a *Archive) serverLosses(ctx context.Context, ids []int64) ([]record.ServerLoss, error) {
	rows, err := a.reader.QueryContext(ctx, `
		select run_id, phase, 1 from server_scrapes`+whereInAnd("run_id", ids)+` resets > 0
		union all
		select run_id, p.name, 0 from events e join phases p using (run_id)`+whereInAnd("run_id", ids)+` e.kind = 'no-server-metrics'
			and (instr(e.detail, 'phase ' || p.name || ' has no metrics') or instr(e.detail, 'phase ' || p.name || ' are incomplete'))`,
		append(values(ids), values(ids)...)...)
	if err != nil {
		return nil, err
	}
	return collect(rows, func(l *record.ServerLoss) error { return readRow(rows, &l.RunID, &l.Phase, &l.Restarted) })
}
