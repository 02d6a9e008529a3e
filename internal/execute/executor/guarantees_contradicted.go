package executor

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// minWrites is the number of consecutive writes below which a phase proves nothing.
const minWrites = 5

// The curated metrics that can contradict a claim, in any store that has them.
var (
	fsyncMetrics = []string{"wal_fsyncs", "log_fsyncs"}
	// replicaMetrics grow on every node that receives writes, not only on the leader.
	replicaMetrics = []string{"applies", "log_batch"}
	actionMetrics  = map[load.Action][]string{
		load.Compact:    {"compacted_revisions"},
		load.Defragment: {"defragmentations", "aof_rewrites"},
		load.Snapshot:   {"backups"}, // `snapshots` counts those of the consensus log instead
		load.MoveLeader: {"leader_changes"},
	}
)

// contradictions compares the run's declared guarantees and recorded actions with its server
// metrics, and returns a warning for each claim that the metrics disprove.
func (m *serverMetrics) contradictions(p prepared, injector *faults) (warnings []record.Warning) {
	if m == nil {
		return nil
	}
	decoder := sample.NewDecoder()
	names := injector.store.names()
	for _, phase := range m.claims.phases {
		o := observation{size: max(p.cluster.Voters(), p.run.Nodes, len(names)), external: p.setup.External, nodes: m.collector.Complete(phase.name)}
		if o.external { // faults name a node by its number, and metrics by its endpoint
			byEndpoint := o.nodes
			o.nodes = map[string]scrape.Readings{}
			for i, endpoint := range p.setup.Endpoints {
				if readings, found := byEndpoint[endpoint]; found {
					o.nodes[names[i]] = readings
				}
			}
		}
		for _, w := range o.checkGuarantees(p.guarantees, phase.consecutiveWrites(decoder)) {
			if !slices.ContainsFunc(warnings, func(other record.Warning) bool { return other.Code == w.Code }) {
				warnings = append(warnings, w)
			}
		}
		warnings = append(warnings, inPhase(phase.name, o.checkActions(m.claims.actions(phase, injector.all())))...)
	}
	return warnings
}

// observation holds the server metrics of one phase. A node or metric that it lacks is
// assumed to support every claim.
type observation struct {
	size     int // of the cluster
	external bool
	nodes    map[string]scrape.Readings
}

// firstReading returns the name and value of the first of the metrics that a node has, or "".
func firstReading(node scrape.Readings, metrics []string) (name string, value float64) {
	for _, name := range metrics {
		if r, found := node[name]; found {
			return name, r.Value
		}
	}
	return "", 0
}

// checkGuarantees checks the guarantees against a number of consecutive, acknowledged writes.
func (o observation) checkGuarantees(g driver.Guarantees, writes int) (warnings []record.Warning) {
	if writes < minWrites {
		return nil
	}
	required := 1
	switch g.HeldBy {
	case driver.Majority:
		required = o.size/2 + 1
	case driver.AllNodes:
		required = o.size
	}
	if o.external { // some members may not vote
		required = min(required, 2)
	}
	if idle := o.idleNodes(); required > 1 && o.size-len(idle) < required {
		warnings = append(warnings, warning.ReplicationContradicted.New(
			warning.Count("required", required, "node"), warning.Detail(strings.Join(idle, ", ")), warning.Count("writes", writes, "write")))
		required = 1
	}
	if fsyncs, tooFew := o.tooFewFsyncs(required, writes); tooFew && g.Durability == driver.DurableFsync {
		warnings = append(warnings, warning.DurabilityContradicted.New(warning.Count("fsyncs", fsyncs, "fsync"), warning.Count("writes", writes, "write")))
	}
	return warnings
}

// idleNodes returns the nodes that received no write.
func (o observation) idleNodes() (idle []string) {
	for name, node := range o.nodes {
		// A node can hold writes that it has not applied yet, but then it has seen them committed.
		if metric, n := firstReading(node, replicaMetrics); metric != "" && n == 0 && node["proposals"].Value == 0 {
			idle = append(idle, name)
		}
	}
	slices.Sort(idle)
	return idle
}

// tooFewFsyncs returns the nodes' fsyncs, and reports whether they are too few for durable writes. Each
// consecutive write needs an fsync of its own on each of the required nodes. A test for zero would not
// do, because etcd without fsync still counts one for each new WAL file.
func (o observation) tooFewFsyncs(required, writes int) (fsyncs int, tooFew bool) {
	each := float64(writes)
	useful := float64(o.size) * each // at most one fsync counts per write and node; a node without the metric counts in full
	for _, node := range o.nodes {
		if metric, n := firstReading(node, fsyncMetrics); metric != "" {
			fsyncs += int(n)
			useful -= each - min(n, each)
		}
	}
	if o.external { // an endpoint may hide other members, and a slow follower batches its fsyncs
		return fsyncs, useful < each/20
	}
	return fsyncs, useful < (float64(required)-0.5)*each
}

// checkActions returns a warning for each kind of action that the servers did not count.
func (o observation) checkActions(actions []record.Fault) (warnings []record.Warning) {
	warned := map[string]bool{}
	for _, f := range actions {
		// A node without metrics may have counted the action.
		inconclusive := len(o.nodes) < o.size && (o.external || len(f.Nodes) == 0)
		if warned[f.Action] || inconclusive {
			continue
		}
		candidates := f.Nodes
		if len(candidates) == 0 {
			candidates = slices.Collect(maps.Keys(o.nodes))
		}
		var metric string
		var without []string
		for _, name := range candidates {
			if found, n := firstReading(o.nodes[name], actionMetrics[load.Action(f.Action)]); found != "" && n == 0 {
				metric = found
				without = append(without, name)
			}
		}
		// Each target must count its action. For an action on the whole cluster, one node is enough.
		if len(without) == 0 || len(f.Nodes) == 0 && len(without) < len(candidates) {
			continue
		}
		slices.Sort(without)
		warned[f.Action] = true
		warnings = append(warnings, warning.ActionContradicted.New(
			warning.String("action", f.Action), warning.String("metric", metric), warning.Detail(strings.Join(without, ", "))))
	}
	return warnings
}
