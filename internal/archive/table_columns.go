package archive

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// archivedExperiment is an experiment with the process that executes it.
type archivedExperiment struct {
	record.Experiment
	owner string // JSON; empty if an older release wrote the row

	extension string // JSON; empty unless the plan was extended
}

var experimentTable = table[archivedExperiment]{"experiments", []column[archivedExperiment]{
	{"id", func(e *archivedExperiment) any { return optional[int64]{at: &e.ID} }},
	{"uid", func(e *archivedExperiment) any { return optional[string]{at: &e.UID} }},
	{"created_at", func(e *archivedExperiment) any { return moment{&e.CreatedAt} }},
	{"seed", func(e *archivedExperiment) any { return unsigned{&e.Seed} }},
	{"plan", func(e *archivedExperiment) any { return documentIn(&e.Plan) }},
	{"command", func(e *archivedExperiment) any { return &e.Command }},
	{"owner", func(e *archivedExperiment) any { return optional[string]{at: &e.owner} }},
	{"extension", func(e *archivedExperiment) any { return optional[string]{at: &e.extension} }},
}}

var environmentTable = table[record.Environment]{"environments", []column[record.Environment]{
	{"id", func(e *record.Environment) any { return optional[int64]{at: &e.ID} }},
	{"cpu", func(e *record.Environment) any { return &e.CPU }},
	{"cores", func(e *record.Environment) any { return &e.Cores }},
	{"memory_bytes", func(e *record.Environment) any { return &e.MemoryBytes }},
	{"kernel", func(e *record.Environment) any { return &e.Kernel }},
	{"os", func(e *record.Environment) any { return &e.OS }},
	{"filesystem", func(e *record.Environment) any { return &e.Filesystem }},
	{"virtualization", func(e *record.Environment) any { return &e.Virtualization }},
	{"clock_source", func(e *record.Environment) any { return &e.ClockSource }},
	{"cpu_limit", func(e *record.Environment) any { return &e.CPULimit }},
	{"memory_limit_bytes", func(e *record.Environment) any { return &e.MemoryLimitBytes }},
}}

var workloadTable = table[record.Workload]{"workloads", []column[record.Workload]{
	{"sha256", func(w *record.Workload) any { return &w.SHA256 }},
	{"name", func(w *record.Workload) any { return &w.Name }},
	{"version", func(w *record.Workload) any { return &w.Version }},
	{"definition", func(w *record.Workload) any { return documentIn(&w.Definition) }},
	{"source", func(w *record.Workload) any { return &w.Source }},
}}

var phaseTable = table[record.Phase]{"phases", []column[record.Phase]{
	{"run_id", func(p *record.Phase) any { return &p.RunID }},
	{"phase", func(p *record.Phase) any { return &p.Index }},
	{"name", func(p *record.Phase) any { return &p.Name }},
	{"warmup", func(p *record.Phase) any { return &p.Warmup }},
	{"started_ns", func(p *record.Phase) any { return duration{&p.Started, &p.Begun} }},
	{"ended_ns", func(p *record.Phase) any { return optional[time.Duration]{at: &p.Ended} }},
	{"samples", func(p *record.Phase) any { return &p.Samples }},
	{"unstarted", func(p *record.Phase) any { return &p.Unstarted }},
	{"offered_rate", func(p *record.Phase) any {
		return within[record.Offered, float64]{&p.Offered, func(o *record.Offered) *float64 { return &o.Rate }}
	}},
	{"bound", func(p *record.Phase) any { return bound{&p.Offered} }},
	{"idle_ns", func(p *record.Phase) any { return optional[time.Duration]{at: &p.Idle} }},
	{"foreign_cpu_seconds", func(p *record.Phase) any {
		return within[record.Surroundings, float64]{&p.Surroundings, func(s *record.Surroundings) *float64 { return &s.ForeignCPUSeconds }}
	}},
	{"stolen_cpu_seconds", func(p *record.Phase) any {
		return within[record.Surroundings, float64]{&p.Surroundings, func(s *record.Surroundings) *float64 { return &s.StolenCPUSeconds }}
	}},
	{"throttled_ns", func(p *record.Phase) any {
		return within[record.Surroundings, time.Duration]{&p.Surroundings, func(s *record.Surroundings) *time.Duration { return &s.Throttled }}
	}},
	{"pressure_ns", func(p *record.Phase) any {
		return within[record.Surroundings, time.Duration]{&p.Surroundings, func(s *record.Surroundings) *time.Duration { return &s.Pressure }}
	}},
	{"hosts", func(p *record.Phase) any { return encodedIf[map[string]record.Surroundings]{&p.Hosts} }},
}}

var summaryTable = table[record.Summary]{"summaries", []column[record.Summary]{
	{"run_id", func(s *record.Summary) any { return &s.RunID }},
	{"phase", func(s *record.Summary) any { return &s.Phase }},
	{"warmup", func(s *record.Summary) any { return &s.Warmup }},
	{"op", func(s *record.Summary) any { return &s.Op }},
	{"ops", func(s *record.Summary) any { return &s.Ops }},
	{"errors", func(s *record.Summary) any { return &s.Errors }},
	{"seconds", func(s *record.Summary) any { return &s.Seconds }},
	{"throughput", func(s *record.Summary) any { return &s.Throughput }},
	{"throughput_per_thread", func(s *record.Summary) any { return &s.ThroughputPerThread }},
	{"mean_ns", func(s *record.Summary) any { return latency{&s.MeanNS, &s.Ops} }},
	{"p50_ns", func(s *record.Summary) any { return latency{&s.P50NS, &s.Ops} }},
	{"p90_ns", func(s *record.Summary) any { return latency{&s.P90NS, &s.Ops} }},
	{"p95_ns", func(s *record.Summary) any { return latency{&s.P95NS, &s.Ops} }},
	{"p99_ns", func(s *record.Summary) any { return latency{&s.P99NS, &s.Ops} }},
	{"p999_ns", func(s *record.Summary) any { return latency{&s.P999NS, &s.Ops} }},
	{"max_ns", func(s *record.Summary) any { return latency{&s.MaxNS, &s.Ops} }},
	{"service_mean_ns", func(s *record.Summary) any { return latency{&s.ServiceMeanNS, &s.Ops} }},
	{"service_p50_ns", func(s *record.Summary) any { return latency{&s.ServiceP50NS, &s.Ops} }},
	{"service_p90_ns", func(s *record.Summary) any { return latency{&s.ServiceP90NS, &s.Ops} }},
	{"service_p95_ns", func(s *record.Summary) any { return latency{&s.ServiceP95NS, &s.Ops} }},
	{"service_p99_ns", func(s *record.Summary) any { return latency{&s.ServiceP99NS, &s.Ops} }},
	{"service_p999_ns", func(s *record.Summary) any { return latency{&s.ServiceP999NS, &s.Ops} }},
	{"service_max_ns", func(s *record.Summary) any { return latency{&s.ServiceMaxNS, &s.Ops} }},
	{"error_mean_ns", func(s *record.Summary) any { return latency{&s.ErrorMeanNS, &s.Errors} }},
	{"error_max_ns", func(s *record.Summary) any { return latency{&s.ErrorMaxNS, &s.Errors} }},
	{"hdr", func(s *record.Summary) any { return &s.HDR }},
}}

// figureTable is summaryTable without the histograms, which make up most of its size.
var figureTable = summaryTable.without("hdr")

var threadSecondTable = table[record.ThreadSecond]{"thread_seconds", []column[record.ThreadSecond]{
	{"run_id", func(s *record.ThreadSecond) any { return &s.RunID }},
	{"phase", func(s *record.ThreadSecond) any { return &s.Phase }},
	{"warmup", func(s *record.ThreadSecond) any { return &s.Warmup }},
	{"thread", func(s *record.ThreadSecond) any { return &s.Thread }},
	{"op", func(s *record.ThreadSecond) any { return &s.Op }},
	{"second", func(s *record.ThreadSecond) any { return &s.Second }},
	{"ops", func(s *record.ThreadSecond) any { return &s.Ops }},
	{"errors", func(s *record.ThreadSecond) any { return &s.Errors }},
	{"mean_ns", func(s *record.ThreadSecond) any { return latency{&s.MeanNS, &s.Ops} }},
	{"p50_ns", func(s *record.ThreadSecond) any { return latency{&s.P50NS, &s.Ops} }},
	{"p99_ns", func(s *record.ThreadSecond) any { return latency{&s.P99NS, &s.Ops} }},
	{"max_ns", func(s *record.ThreadSecond) any { return latency{&s.MaxNS, &s.Ops} }},
}}

var nodeSecondTable = table[record.NodeSecond]{"node_seconds", []column[record.NodeSecond]{
	{"run_id", func(s *record.NodeSecond) any { return &s.RunID }},
	{"node", func(s *record.NodeSecond) any { return &s.Node }},
	{"second", func(s *record.NodeSecond) any { return &s.Second }},
	{"seconds", func(s *record.NodeSecond) any { return &s.Seconds }},
	{"cpu_seconds", func(s *record.NodeSecond) any { return &s.CPUSeconds }},
	{"rss_bytes", func(s *record.NodeSecond) any { return &s.RSSBytes }},
	{"read_bytes", func(s *record.NodeSecond) any { return &s.ReadBytes }},
	{"written_bytes", func(s *record.NodeSecond) any { return &s.WrittenBytes }},
	{"handed_bytes", func(s *record.NodeSecond) any { return &s.HandedBytes }},
	{"sent_bytes", func(s *record.NodeSecond) any { return &s.SentBytes }},
	{"received_bytes", func(s *record.NodeSecond) any { return &s.ReceivedBytes }},
}}

var failureTable = table[record.Failure]{"failures", []column[record.Failure]{
	{"run_id", func(f *record.Failure) any { return &f.RunID }},
	{"phase", func(f *record.Failure) any { return &f.Phase }},
	{"warmup", func(f *record.Failure) any { return &f.Warmup }},
	{"op", func(f *record.Failure) any { return &f.Op }},
	{"status", func(f *record.Failure) any { return &f.Status }},
	{"count", func(f *record.Failure) any { return &f.Count }},
	{"first_ns", func(f *record.Failure) any { return &f.First }},
	{"error", func(f *record.Failure) any { return optional[string]{at: &f.Error} }},
}}

var eventTable = table[record.Event]{"events", []column[record.Event]{
	{"run_id", func(e *record.Event) any { return &e.RunID }},
	{"at_ns", func(e *record.Event) any { return &e.At }},
	{"kind", func(e *record.Event) any { return &e.Kind }},
	{"node", func(e *record.Event) any { return optional[string]{at: &e.Node} }},
	{"detail", func(e *record.Event) any { return optional[string]{at: &e.Detail} }},
}}

var faultTable = table[record.Fault]{"faults", []column[record.Fault]{
	{"run_id", func(f *record.Fault) any { return &f.RunID }},
	{"fault", func(f *record.Fault) any { return &f.Number }},
	{"phase", func(f *record.Fault) any { return &f.Phase }},
	{"action", func(f *record.Fault) any { return &f.Action }},
	{"target", func(f *record.Fault) any { return optional[string]{at: &f.Target} }},
	{"nodes", func(f *record.Fault) any { return encodedIn(&f.Nodes, []string{}) }},
	{"detail", func(f *record.Fault) any { return optional[string]{at: &f.Detail} }},
	{"injected_ns", func(f *record.Fault) any { return &f.Injected }},
	{"lifted_ns", func(f *record.Fault) any { return optional[time.Duration]{at: &f.Lifted} }},
	{"undone_ns", func(f *record.Fault) any { return optional[time.Duration]{at: &f.Undone} }},
	{"outage_ns", recovered(func(r *record.Recovery) *time.Duration { return &r.Outage })},
	{"thread_outage_ns", recovered(func(r *record.Recovery) *time.Duration { return &r.ThreadOutage })},
	{"outage_before_ns", recovered(func(r *record.Recovery) *time.Duration { return &r.OutageBefore })},
	{"first_ack_ns", recoveredIf(func(r *record.Recovery) **time.Duration { return &r.FirstAck })},
	{"recovered_ns", recoveredIf(func(r *record.Recovery) **time.Duration { return &r.Recovered })},
	{"rate_before", recovered(func(r *record.Recovery) *float64 { return &r.RateBefore })},
	{"lost_ops", recovered(func(r *record.Recovery) *float64 { return &r.LostOps })},
	{"failed", recovered(func(r *record.Recovery) *int64 { return &r.Failed })},
	{"unknown", recovered(func(r *record.Recovery) *int64 { return &r.Unknown })},
	{"reads", recovered(func(r *record.Recovery) *int64 { return &r.Reads })},
	{"sessions_lost", recovered(func(r *record.Recovery) *int64 { return &r.SessionsLost })},
	{"sessions_expired", recovered(func(r *record.Recovery) *int64 { return &r.SessionsExpired })},
	{"p99_before_ns", recoveredIf(func(r *record.Recovery) *time.Duration { return &r.P99Before })},
	{"p99_during_ns", recoveredIf(func(r *record.Recovery) *time.Duration { return &r.P99During })},
	{"p99_after_ns", recoveredIf(func(r *record.Recovery) *time.Duration { return &r.P99After })},
	{"watches_missed", recoveredIf(func(r *record.Recovery) **int64 { return &r.WatchesMissed })},
	{"watches_late", recoveredIf(func(r *record.Recovery) **int64 { return &r.WatchesLate })},
	{"watch_delay_ns", recoveredIf(func(r *record.Recovery) **time.Duration { return &r.WatchDelay })},
	{"watch_delay_before_ns", recoveredIf(func(r *record.Recovery) **time.Duration { return &r.WatchDelayBefore })},
	{"restart_ns", func(f *record.Fault) any { return optional[time.Duration]{at: &f.Restart} }},
	{"catch_up_ns", func(f *record.Fault) any { return optional[time.Duration]{at: &f.CatchUp} }},
	{"stall_ns", func(f *record.Fault) any { return optional[time.Duration]{at: &f.Stall} }},
	{"unended", func(f *record.Fault) any { return optional[bool]{at: &f.Unended} }},
	{"unmeasured", func(f *record.Fault) any { return optional[string]{at: &f.Unmeasured} }},
	{"ends_phase", func(f *record.Fault) any { return optional[bool]{at: &f.EndsPhase} }},
}}

var hostTable = table[record.Host]{"hosts", []column[record.Host]{
	{"run_id", func(h *record.Host) any { return &h.RunID }},
	{"process", func(h *record.Host) any { return &h.Process }},
	{"host", func(h *record.Host) any { return &h.Host }},
	{"first_thread", func(h *record.Host) any {
		return within[record.Threads, int]{&h.Threads, func(t *record.Threads) *int { return &t.First }}
	}},
	{"threads", func(h *record.Host) any {
		return within[record.Threads, int]{&h.Threads, func(t *record.Threads) *int { return &t.Count }}
	}},
	{"environment", func(h *record.Host) any { return encodedIn(&h.Environment, record.Environment{}) }},
	{"round_trips_ns", func(h *record.Host) any { return encodedIf[map[string]time.Duration]{&h.RoundTrips} }},
}}

var clockTable = table[record.Clock]{"clocks", []column[record.Clock]{
	{"run_id", func(c *record.Clock) any { return &c.RunID }},
	{"process", func(c *record.Clock) any { return &c.Process }},
	{"at_ns", func(c *record.Clock) any { return &c.At }},
	{"least_ns", func(c *record.Clock) any { return &c.Min }},
	{"most_ns", func(c *record.Clock) any { return &c.Max }},
	{"round_trip_ns", func(c *record.Clock) any { return &c.RoundTrip }},
}}

// recovered maps a column to a fault impact metric.
func recovered[T int64 | float64 | time.Duration](at func(*record.Recovery) *T) func(*record.Fault) any {
	return func(f *record.Fault) any { return within[record.Recovery, T]{&f.Recovery, at} }
}

// recoveredIf maps a column to a fault impact metric that can be null even if the other
// metrics are known.
func recoveredIf[T comparable](at func(*record.Recovery) *T) func(*record.Fault) any {
	return func(f *record.Fault) any { return optionalWithin[record.Recovery, T]{&f.Recovery, at} }
}

var verdictTable = table[record.Verdict]{"verdicts", []column[record.Verdict]{
	{"run_id", func(v *record.Verdict) any { return &v.RunID }},
	{"phase", func(v *record.Verdict) any { return &v.Phase }},
	{"property", func(v *record.Verdict) any { return &v.Property }},
	{"result", func(v *record.Verdict) any { return &v.Result }},
	{"checked", func(v *record.Verdict) any { return &v.Checked }},
	{"detail", func(v *record.Verdict) any { return &v.Detail }},
	{"history", func(v *record.Verdict) any { return optional[string]{at: &v.History} }},
}}
