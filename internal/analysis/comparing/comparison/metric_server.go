package comparison

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// readingsSource is a [Source] that has server metrics. With any other source, they have no values.
type readingsSource interface {
	ServerMetrics(ctx context.Context, ids ...int64) ([]record.ServerMetric, error)
	ServerReadings(ctx context.Context, metrics []string, ids ...int64) (record.ServerReadings, error)
}

// ServerReadings holds server metrics by run and phase.
type ServerReadings map[int64]map[string]*metric.Servers

// ReadServers reads what the server metrics among `names` need, and nothing if there are none.
// The summaries must cover all operations, selected or not, because the servers counted them all.
func ReadServers(ctx context.Context, from Source, names []string, summaries []record.Summary, ids []int64) (ServerReadings, error) {
	var inputs []string
	for _, name := range names {
		if m := metric.Of(name); m.Server != nil {
			inputs = append(inputs, m.Server.Inputs()...)
		}
	}
	source, has := from.(readingsSource)
	if len(inputs) == 0 || !has {
		return nil, nil
	}
	found, err := source.ServerReadings(ctx, inputs, ids...)
	if err != nil {
		return nil, err
	}
	catalogs, all := map[int64][]record.ServerMetric{}, ServerReadings{}
	for _, m := range found.Metrics {
		catalogs[m.RunID] = append(catalogs[m.RunID], m)
	}
	for i := range summaries {
		s := &summaries[i]
		if s.Warmup || catalogs[s.RunID] == nil {
			continue
		}
		if all[s.RunID] == nil {
			all[s.RunID] = map[string]*metric.Servers{}
		}
		if all[s.RunID][s.Phase] == nil {
			all[s.RunID][s.Phase] = &metric.Servers{Catalog: catalogs[s.RunID]}
		}
		CountOperations(all[s.RunID][s.Phase], s)
	}
	for _, p := range found.Phases {
		if s := all[p.RunID][p.Phase]; s != nil {
			s.Readings = append(s.Readings, p)
		}
	}
	for _, loss := range found.Losses {
		if s := all[loss.RunID][loss.Phase]; s != nil {
			s.Restarted, s.Incomplete = s.Restarted || loss.Restarted, s.Incomplete || !loss.Restarted
		}
	}
	return all, nil
}

// CountOperations adds a summary's successful operations to the denominators of counters.
func CountOperations(to *metric.Servers, s *record.Summary) {
	if !metric.OpInTotal(s.Op) {
		return
	}
	to.Ops += float64(s.Ops)
	if op, _ := sample.ParseOp(s.Op); op.Writes() {
		to.Writes += float64(s.Ops)
	} else if op.DependsOn() == sample.OnReads { // sessions and unknown operations are neither
		to.Reads += float64(s.Ops)
	}
}

// ServerMetricValues computes the requested server metrics of the runs of one comparison.
type ServerMetricValues struct {
	readings    ServerReadings
	Defined     map[string]metric.Metric // by name
	declared    map[string]bool          // some run has the metric in its catalog
	Uncorrected []string                 // the counters that include the cost of scrapes, because no run measured it
}

// DefineServerMetrics defines each server metric among `names` as the newest run declares it.
func DefineServerMetrics(names []string, readings ServerReadings) *ServerMetricValues {
	s := &ServerMetricValues{readings: readings, Defined: map[string]metric.Metric{}, declared: map[string]bool{}}
	var phases []*metric.Servers
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(readings))) {
		phases = slices.AppendSeq(phases, maps.Values(readings[id]))
	}
	for _, name := range names {
		m := metric.Of(name)
		if _, done := s.Defined[m.Name]; done || m.Server == nil {
			continue
		}
		for _, servers := range phases {
			if declared, found := m.In(servers.Catalog); found {
				s.declared[m.Name] = true
				m = s.likeForLike(declared, phases)
				break
			}
		}
		s.Defined[m.Name] = m
	}
	return s
}

// likeForLike makes a counter include the cost of scrapes, unless some run has a cost to remove. In
// that case, the runs that did not measure the cost have no value.
func (s *ServerMetricValues) likeForLike(m metric.Metric, phases []*metric.Servers) metric.Metric {
	serverMetric := m.Server.Curated
	measured := false
	recorded := false
	if m.Server.Statistic != metric.Usual || !metric.CountsScrapes(serverMetric) {
		return m
	}
	for _, servers := range phases {
		cost := servers.ScrapeCost(serverMetric.Name)
		if cost > 0 {
			return m
		}
		measured = measured || cost == 0
		recorded = recorded || !math.IsNaN(servers.Value(serverMetric, metric.Raw))
	}
	if recorded && !measured {
		s.Uncorrected = append(s.Uncorrected, m.Name)
	}
	m.Server = &metric.Derivation{Curated: serverMetric, Statistic: metric.Raw}
	return m
}

// Value returns a server metric for a phase of a run, or why there is none.
func (s *ServerMetricValues) Value(name string, run int64, phase string) (float64, metric.Missing) {
	if s == nil || s.Defined[name].Server == nil {
		return 0, metric.NotRecorded
	}
	return s.Defined[name].OfServers(s.readings[run][phase])
}

// WithoutHarmless drops the warnings that do not void a metric. Load from outside the run slows a
// server down, but hardly changes what it allocates per operation, apart from the cost of scrapes.
func (s *ServerMetricValues) WithoutHarmless(name string, invalid []record.Warning) []record.Warning {
	if s == nil {
		return invalid
	}
	d := s.Defined[name].Server
	if d == nil || d.Statistic != metric.Usual || d.Curated.Name != "allocations" && d.Curated.Name != "allocated_bytes" {
		return invalid
	}
	return slices.DeleteFunc(invalid, func(w record.Warning) bool { return IsInterference(w.Code) })
}

// Caveats warns of the counters that include the cost of scrapes. The receiver may be nil.
func (s *ServerMetricValues) Caveats() []Caveat {
	if s == nil || len(s.Uncorrected) == 0 {
		return nil
	}
	return NewCaveat(warning.ScrapesIncluded.New(warning.String("metrics", finding.List(s.Uncorrected))))
}

// requestedServerMetrics returns the server metrics that were requested in difference.Needs.Metrics.
func (w *Workload) requestedServerMetrics() (all []RunMetric) {
	if len(w.Runs) == 0 || w.Runs[0].Servers == nil {
		return nil
	}
	for _, name := range w.Requested {
		m := w.Runs[0].Servers.Defined[name]
		if m.Server == nil || slices.ContainsFunc(all, func(other RunMetric) bool { return other.Name == name }) {
			continue
		}
		all = append(all, MetricFromRegistry(m))
		for _, t := range w.Thresholds {
			all[len(all)-1].LimitedBy(t)
		}
	}
	return all
}

// WhyNoServerValue returns why a row has no value of a server metric, or "" if all rows have one.
// It prefers any other reason to a lack of activity.
func (m RunMetric) WhyNoServerValue(rows []*Row) (why metric.Missing) {
	for _, r := range rows {
		_, missing := r.Servers.Value(m.Name, r.ID, r.Phase)
		why = cmp.Or(missing, why)
		if why != "" && why != metric.NothingToMeasure {
			break
		}
	}
	return why
}

// LimitedBy gives a metric without a known direction that of the first threshold on it.
func (m *RunMetric) LimitedBy(t Threshold) {
	switch {
	case m.Better != "" || m.Name != t.Metric:
	case math.Signbit(t.Share):
		m.Better = metric.Higher
	default:
		m.Better = metric.Lower
	}
}

// CheckDeclared rejects the name of a plugin's own server metric if the runs have server metrics,
// but none has that one.
func (m *Measured) CheckDeclared(ctx context.Context, from Source) error {
	const newest = 1000 // the runs whose metrics are suggested
	source, has := from.(readingsSource)
	if !has {
		return nil
	}
	s := DefineServerMetrics(m.Metrics, m.Servers)
	for _, name := range m.Metrics {
		if !strings.HasPrefix(name, metric.ServerPrefix) || s.declared[name] {
			continue
		}
		var ids []int64
		for _, r := range m.Runs[max(0, len(m.Runs)-newest):] {
			ids = append(ids, r.ID)
		}
		catalog, err := source.ServerMetrics(ctx, ids...)
		if err != nil || len(catalog) == 0 {
			return err
		}
		return usererr.Usagef("the selected runs have %w", undeclared(name, catalog))
	}
	return nil
}

// ServerMetricsIn returns the server metrics that thresholds and well-formed targets name.
func ServerMetricsIn(thresholds []Threshold, targets []string) (names []string) {
	for _, t := range thresholds {
		names = append(names, t.Metric)
	}
	for _, text := range targets {
		if t, err := target.Parse(text); err == nil {
			names = append(names, t.Metric.Name)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return metric.Of(name).Server == nil })
}

// CheckServerMetric returns an error that begins with "no server metric" if `name` is a server
// metric that a store's curated metrics do not provide.
func CheckServerMetric(name string, curated []record.ServerMetric) error {
	m := metric.Of(name)
	if m.Server == nil {
		return nil
	}
	if _, declared := m.In(curated); declared {
		return nil
	}
	return undeclared(name, curated)
}

func undeclared(name string, catalog []record.ServerMetric) error {
	var usual, all []string
	for _, m := range catalog {
		if own := metric.ServerNames([]record.ServerMetric{m}); !slices.Contains(usual, own[0]) {
			usual, all = append(usual, own[0]), append(all, own...)
		}
	}
	meant := cmp.Or(usererr.DidYouMean(name, all), usererr.DidYouMean(strings.TrimPrefix(name, metric.ServerPrefix), all))
	slices.Sort(usual)
	return fmt.Errorf("no server metric %.80q%s%s", name, meant, format.If(len(usual) > 0, "; there are "+strings.Join(usual, ", ")))
}

// ReadLeaderChanges reads the servers' counts of leader changes in the runs with faults.
func (m *Measured) ReadLeaderChanges(ctx context.Context, from Source) error {
	source, has := from.(readingsSource)
	if !has || len(m.Faults) == 0 || m.Unaggregated {
		return nil
	}
	var ids []int64
	for _, f := range m.Faults {
		ids = append(ids, f.RunID)
	}
	slices.Sort(ids)
	found, err := source.ServerReadings(ctx, []string{metric.LeaderChanges}, slices.Compact(ids)...)
	m.leaderChanges = map[int64]record.ServerReadings{}
	for _, p := range found.Phases {
		own := m.leaderChanges[p.RunID]
		own.Phases = append(own.Phases, p)
		m.leaderChanges[p.RunID] = own
	}
	for _, loss := range found.Losses {
		own := m.leaderChanges[loss.RunID]
		own.Losses = append(own.Losses, loss)
		m.leaderChanges[loss.RunID] = own
	}
	return err
}

// maxLeaderChanges returns the highest number of leader changes in a phase, or nil unless all runs have one.
func maxLeaderChanges(runs []*ComparedRun, phase string) *int {
	maxChanges := 0
	for _, r := range runs {
		changes, known := metric.CountLeaderChanges(r.leaderChanges, r.Faults, phase)
		if !known {
			return nil
		}
		maxChanges = max(maxChanges, changes)
	}
	return &maxChanges
}
