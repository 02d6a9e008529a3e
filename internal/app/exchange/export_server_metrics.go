package exchange

import (
	"context"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// The kinds of exported data that hold curated server metrics.
const (
	ServerPhases  Of = "server-phases"
	ServerSeconds Of = "server-seconds"
)

func (of Of) fromServers() bool { return of == ServerPhases || of == ServerSeconds }

// serverMetricColumns describe the metric in each row, so that an export does not need a
// separate table of metrics.
var serverMetricColumns = table[record.ServerMetric]{
	{described{"metric", text}, func(m *record.ServerMetric) value { return textOf(m.Name) }},
	{described{"kind", text}, func(m *record.ServerMetric) value { return textOf(m.Kind) }},
	{described{"unit", text}, func(m *record.ServerMetric) value { return given(textOf(m.Unit), m.Unit != "") }},
	{described{"topic", text}, func(m *record.ServerMetric) value { return textOf(m.Topic) }},
	{described{"label", text}, func(m *record.ServerMetric) value { return textOf(m.Label) }},
}

var serverPhaseColumns = table[record.ServerPhase]{
	{described{"phase", text}, func(p *record.ServerPhase) value { return textOf(p.Phase) }},
	{described{"node", text}, func(p *record.ServerPhase) value { return textOf(p.Node) }},
	{described{"value", float}, func(p *record.ServerPhase) value { return floatOf(p.Value) }},
	{described{"count", float}, func(p *record.ServerPhase) value { return floatOf(p.Count) }},
	{described{"peak", float}, func(p *record.ServerPhase) value { return floatOf(p.Peak) }},
	{described{"buckets", text}, func(p *record.ServerPhase) value { return given(document(p.Buckets), len(p.Buckets) > 0) }},
}

var serverSecondColumns = table[record.ServerSecond]{
	{described{"at_ns", integer}, func(s *record.ServerSecond) value { return integerOf(s.At) }},
	{described{"node", text}, func(s *record.ServerSecond) value { return textOf(s.Node) }},
	{described{"seconds", float}, func(s *record.ServerSecond) value { return floatOf(s.Seconds) }},
	{described{"value", float}, func(s *record.ServerSecond) value { return floatOf(s.Value) }},
	{described{"count", float}, func(s *record.ServerSecond) value { return floatOf(s.Count) }},
}

// serverColumnsOf returns the columns of an export of server metrics.
func serverColumnsOf(of Of) []described {
	all := serverMetricColumns.describe(runColumns.describe(nil))
	if of == ServerPhases {
		return serverPhaseColumns.describe(all)
	}
	return serverSecondColumns.describe(all)
}

// writeServerRows writes the server metrics of each run.
func writeServerRows(ctx context.Context, from source, ids []int64, of Of, to writer, m *meter) error {
	var values []value
	return eachRun(ctx, from, ids, m, func(r *run) error {
		metrics, err := from.ServerMetrics(ctx, r.ID)
		if err != nil {
			return err
		}
		byName := map[string]record.ServerMetric{}
		for _, own := range metrics {
			byName[own.Name] = own
		}
		ofRun := r.values(of)
		put := func(name, phase string, more func([]value) []value) error {
			m.row()
			counter, ofScrapes := strings.CutSuffix(name, metric.ScrapeSuffix)
			own := byName[counter]
			own.Name = name
			if ofScrapes {
				own.Label += " caused by scrapes"
			}
			values = more(serverMetricColumns.append(append(values[:0], ofRun...), &own))
			values = r.appendLastColumns(values, result{phase: phase})
			return to.row(values)
		}
		if of == ServerPhases {
			phases, err := from.ServerPhases(ctx, r.ID)
			for i := range phases {
				if err := put(phases[i].Metric, phases[i].Phase, func(v []value) []value { return serverPhaseColumns.append(v, &phases[i]) }); err != nil {
					return err
				}
			}
			return err
		}
		seconds, err := from.ServerSeconds(ctx, r.ID)
		for i := range seconds {
			if err := put(seconds[i].Metric, "", func(v []value) []value { return serverSecondColumns.append(v, &seconds[i]) }); err != nil {
				return err
			}
		}
		return err
	})
}
