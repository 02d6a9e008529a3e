package driver

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestDescribesGuarantees(t *testing.T) {
	for want, g := range map[string]Guarantees{
		"writes acknowledged after fsync on a majority, linearizable reads, 1 connection per thread":                  {Durability: DurableFsync, HeldBy: Majority, Reads: Linearizable, Connections: 1},
		"writes acknowledged after fsync on all nodes, stale reads, no connections":                                   {Durability: DurableFsync, HeldBy: AllNodes, Reads: Stale},
		"writes acknowledged in memory of the primary, synced every 1s, linearizable reads, no connections":           {Durability: DurableInterval, Window: time.Second, HeldBy: Primary, Reads: Linearizable},
		"writes acknowledged in memory of one node, synced every 2m, sequential reads, 8 connections for all threads": {Durability: DurableInterval, Window: 2 * time.Minute, HeldBy: OneNode, Reads: Sequential, SharedConnections: 8},
		"writes acknowledged in memory of a majority, linearizable reads, 1 connection for all threads; a; b":         {Durability: DurableMemory, HeldBy: Majority, Reads: Linearizable, SharedConnections: 1, Notes: []string{"a", "b"}},
		"writes acknowledged on a majority (fsync not known), linearizable reads, no connections":                     {Durability: NotKnown, HeldBy: Majority, Reads: Linearizable},
		"writes acknowledged after fsync on an unknown number of nodes, linearizable reads, no connections":           {Durability: DurableFsync, HeldBy: NotKnown, Reads: Linearizable},
		"write durability not known, read consistency not known, connection count not known":                          {Durability: NotKnown, HeldBy: NotKnown, Reads: NotKnown, Connections: -1},
		"write durability not known, read consistency not known, no connections":                                      {},
	} {
		if got := g.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
		if g.Known() == strings.Contains(g.Promise(), "known") {
			t.Errorf("%q: known %v", want, g.Known())
		}
	}
}

func TestRejectsInvalidGuarantees(t *testing.T) {
	sound := Guarantees{Durability: DurableInterval, Window: time.Second, HeldBy: Majority, Reads: Stale}
	if err := sound.Check(); err != nil {
		t.Error(err)
	}
	for want, change := range map[string]func(*Guarantees){
		`durability "disk"`:       func(g *Guarantees) { g.Durability = "disk" },
		`held_by ""`:              func(g *Guarantees) { g.HeldBy = "" },
		`read consistency "good"`: func(g *Guarantees) { g.Reads = "good" },
		"requires a window":       func(g *Guarantees) { g.Window = 0 },
		"invalid lock_timer_ns":   func(g *Guarantees) { g.LockTimer = -1 },
		"invalid native_locks":    func(g *Guarantees) { g.NativeLocks = "disk" },
		"no_failover contradicts": func(g *Guarantees) {
			g.NoFailover = true
			g.FailureTimeout = time.Second
		},
		"must not have one": func(g *Guarantees) { g.Durability = DurableFsync },
	} {
		g := sound
		change(&g)
		if err := g.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestLegacyGuaranteesKeepTheirMeaning(t *testing.T) {
	for document, want := range map[string]Guarantees{
		`{"durability":"fsync","reads":"linearizable"}`:                                        {Durability: DurableFsync, HeldBy: Majority, Reads: Linearizable, Connections: -1},
		`{"durability":"memory","reads":"sequential","connections":0}`:                         {Durability: DurableMemory, HeldBy: Majority, Reads: Sequential},
		`{"durability":"fsync","reads":"stale","connections":1,"notes":["` + unchecked + `"]}`: {Durability: NotKnown, HeldBy: Majority, Reads: Stale, Connections: 1, Notes: []string{unchecked}},
		`{}`: {Durability: NotKnown, HeldBy: NotKnown, Connections: -1},
		`{"durability":"fsync","held_by":"one","reads":"stale","connections":2}`: {Durability: DurableFsync, HeldBy: OneNode, Reads: Stale, Connections: 2},
	} {
		var got Guarantees
		if err := json.Unmarshal([]byte(document), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", document, diff)
		}
	}
	var back Guarantees
	whole := Guarantees{
		Durability: DurableInterval, HeldBy: Primary, Window: time.Second, Reads: Stale, SharedConnections: 3, Lacks: []Capability{CapabilityWatch},
		WatchCoalesces: true, LargestValue: 1, LargestTransaction: 2, Notes: []string{"a"},
	}
	document, err := json.Marshal(whole)
	if err != nil || json.Unmarshal(document, &back) != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(whole, back); diff != "" {
		t.Error(diff)
	}
}

func TestHoldersAreEquivalentOnSingleNode(t *testing.T) {
	for _, c := range []struct {
		setup         Setup
		holders, want Holders
	}{
		{Setup{Nodes: 1}, Primary, Majority},
		{Setup{Nodes: 1}, AllNodes, Majority},
		{Setup{Nodes: 1}, NotKnown, NotKnown},
		{Setup{Nodes: 3}, Primary, Primary},
		{Setup{Nodes: 1, External: true}, Primary, Primary}, // a single endpoint may belong to a larger cluster
	} {
		if got := (Guarantees{HeldBy: c.holders}).Of(c.setup).HeldBy; got != c.want {
			t.Errorf("%+v, %s: %s", c.setup, c.holders, got)
		}
	}
}
