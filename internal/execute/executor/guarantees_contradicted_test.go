package executor

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// observed returns a cluster of `size` nodes, of which the first ones have a value for a metric.
func observed(size int, metric string, values ...float64) observation {
	o := observation{size: size, nodes: map[string]scrape.Readings{}}
	for i, v := range values {
		o.nodes[driver.NodeName(i)] = scrape.Readings{metric: {Value: v}}
	}
	return o
}

func (o observation) asExternal() observation {
	o.external = true
	return o
}

func TestGuaranteesAgainstServerMetrics(t *testing.T) {
	durable := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority}
	durability, replication := warning.DurabilityContradicted, warning.ReplicationContradicted
	for name, test := range map[string]struct {
		observation
		declared driver.Guarantees
		writes   int
		want     *warning.Kind
	}{
		"healthy":                    {observed(3, "wal_fsyncs", 100, 100, 100), durable, 100, nil},
		"followers take turns":       {observed(3, "wal_fsyncs", 100, 50, 50), durable, 100, nil},
		"one node is cut off":        {observed(3, "log_fsyncs", 100, 100, 0), durable, 100, nil},
		"no fsyncs":                  {observed(3, "log_fsyncs", 0, 0, 0), durable, 100, durability},
		"only for new WAL files":     {observed(1, "wal_fsyncs", 3), durable, 100, durability},
		"only a minority syncs":      {observed(3, "wal_fsyncs", 900, 0, 0), durable, 100, durability},
		"a majority is not observed": {observed(3, "wal_fsyncs", 0), durable, 100, nil},
		"no such metric":             {observed(1, "other", 0), durable, 100, nil},
		"too few writes":             {observed(1, "wal_fsyncs", 0), durable, minWrites - 1, nil},
		"declared in memory":         {observed(1, "wal_fsyncs", 0), driver.Guarantees{Durability: driver.DurableMemory}, 100, nil},
		"external without fsyncs":    {observed(3, "wal_fsyncs", 0, 0, 0).asExternal(), durable, 100, durability},
		"external, partly observed":  {observed(3, "wal_fsyncs", 0, 0).asExternal(), durable, 100, nil},
		"one follower is idle":       {observed(3, "applies", 100, 100, 0), durable, 100, nil},
		"all followers are idle":     {observed(3, "applies", 100, 0, 0), durable, 100, replication},
		"no follower logs":           {observed(3, "log_batch", 0, 100, 0), durable, 100, replication},
		"a follower is not observed": {observed(3, "applies", 100, 0), durable, 100, nil},
		"counted on the leader only": {observed(3, "proposals", 100, 0, 0), durable, 100, nil},
		"held by the primary":        {observed(3, "applies", 100, 0, 0), driver.Guarantees{HeldBy: driver.Primary}, 100, nil},
		"held by all":                {observed(3, "applies", 100, 100, 0), driver.Guarantees{HeldBy: driver.AllNodes}, 100, replication},
	} {
		got := test.checkGuarantees(test.declared, test.writes)
		if len(got) > 1 || (len(got) == 1) != (test.want != nil) || test.want != nil && got[0].Code != test.want.Code {
			t.Errorf("%s: %v", name, warning.Lines(got))
		}
	}
}

func TestActionsAgainstServerMetrics(t *testing.T) {
	second := []string{driver.NodeName(1)}
	for name, test := range map[string]struct {
		observation
		action       record.Fault
		contradicted bool
	}{
		"compacted":              {observed(3, "compacted_revisions", 0, 9, 0), record.Fault{Action: "compact"}, false},
		"not compacted":          {observed(3, "compacted_revisions", 0, 0, 0), record.Fault{Action: "compact"}, true},
		"a node is not observed": {observed(3, "compacted_revisions", 0, 0), record.Fault{Action: "compact"}, false},
		"same leader":            {observed(3, "leader_changes", 0, 0, 0), record.Fault{Action: "move-leader"}, true},
		"defragmented":           {observed(3, "defragmentations", 0, 1, 0), record.Fault{Action: "defragment", Nodes: second}, false},
		"on another node":        {observed(3, "aof_rewrites", 1, 0, 0), record.Fault{Action: "defragment", Nodes: second}, true},
		"no backup":              {observed(3, "backups", 0, 0), record.Fault{Action: "snapshot", Nodes: second}, true},
		"behind a proxy":         {observed(3, "backups", 0, 0).asExternal(), record.Fault{Action: "snapshot", Nodes: second}, false},
		"target is not observed": {observed(3, "backups", 0), record.Fault{Action: "snapshot", Nodes: second}, false},
		"Raft snapshots":         {observed(3, "snapshots", 0, 0, 0), record.Fault{Action: "snapshot", Nodes: second}, false},
		"not a maintenance":      {observed(3, "leader_changes", 0, 0, 0), record.Fault{Action: "kill", Nodes: second}, false},
	} {
		got := test.checkActions([]record.Fault{test.action, test.action})
		if len(got) > 1 || (len(got) == 1) != test.contradicted || test.contradicted && got[0].Code != warning.ActionContradicted.Code {
			t.Errorf("%s: %v", name, warning.Lines(got))
		}
	}
}

func TestOnlyClaimsWithinTheScrapesCount(t *testing.T) {
	at := func(start int64, op sample.Op, status sample.Status) sample.Sample {
		return sample.Sample{Intended: start, Start: start, Latency: 5, Op: op, Status: status}
	}
	chunk := sample.NewEncoder().Append(nil, []sample.Sample{
		at(0, sample.OpSet, sample.OK), // before the first scrape
		at(10, sample.OpSet, sample.OK),
		at(12, sample.OpSet, sample.OK), // could share an fsync with the previous write
		at(20, sample.OpGet, sample.OK),
		at(30, sample.OpSet, sample.Timeout),
		at(40, sample.OpDelete, sample.OK),
	})
	p := &phaseClaims{name: "load", from: 10, end: 100, chunks: map[int][][]byte{0: {chunk}, 1: {chunk}}}
	if got := p.consecutiveWrites(sample.NewDecoder()); got != 2 {
		t.Errorf("%d consecutive writes, want 2", got)
	}
	c := claims{compactions: []time.Duration{5, 20, 200}}
	faults := []record.Fault{
		{Number: 1, Phase: "load", Injected: 5, Undone: 20}, {Number: 2, Phase: "load", Injected: 20, Undone: 30},
		{Number: 3, Phase: "load", Injected: 40}, {Number: 4, Phase: "next", Injected: 200, Undone: 210},
	}
	if got := c.actions(p, faults); len(got) != 1 || got[0].Number != 2 {
		t.Errorf("actions %+v, want only number 2", got)
	}
	c.compactions = slices.Insert(c.compactions, 2, 60)
	if got := c.actions(p, nil); len(got) != 1 || got[0].Action != "compact" {
		t.Errorf("actions %+v, want a compaction", got)
	}
}
