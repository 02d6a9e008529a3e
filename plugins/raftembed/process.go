package raftembed

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// formatPeers and parsePeers convert the member list to and from name=raft/client,…
func formatPeers(peers []raftstore.Peer) string {
	var parts []string
	for _, p := range peers {
		parts = append(parts, p.Name+"="+p.Raft+"/"+p.Client)
	}
	return strings.Join(parts, ",")
}

func parsePeers(text string) ([]raftstore.Peer, error) {
	var peers []raftstore.Peer
	for part := range strings.SplitSeq(text, ",") {
		name, addresses, ok := strings.Cut(part, "=")
		raft, client, ok2 := strings.Cut(addresses, "/")
		if !ok || !ok2 || name == "" || raft == "" || client == "" {
			return nil, fmt.Errorf("-peers: %q should be name=raft-address/client-address", part)
		}
		peers = append(peers, raftstore.Peer{Name: name, Raft: raft, Client: client})
	}
	return peers, nil
}

// Commands returns the node subcommand, which runs one node as a process. See
// `benchctl-plugin-raftembed node -h`.
func (*raftembed) Commands() []driver.Command {
	return []driver.Command{{Name: "node", Run: runNode}}
}

func runNode(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("node", flag.ContinueOnError)
	name := flags.String("name", "", "name of this node, one of -peers")
	dir := flags.String("dir", "", "directory for the log and snapshots")
	members := flags.String("peers", "", "all nodes: name=raft-address/client-address,…")
	role := flags.String("role", "", "listen address on which this node reports whether it is the leader; empty: disabled")
	metrics := flags.String("metrics", "", "listen address for Prometheus metrics at /metrics; empty: disabled")
	sync := flags.Bool("sync", true, "fsync the log before a write is acknowledged")
	heartbeat := flags.Duration("heartbeat", raftTimeout, "how long a follower waits for the leader before it starts an election")
	election := flags.Duration("election", raftTimeout, "how long a candidate waits before it starts another election")
	threshold := flags.Int("snapshot-threshold", 100_000, "number of log entries between snapshots")
	withParent := flags.Bool("with-parent", false, "exit when the parent process exits")
	if err := flags.Parse(args); err != nil {
		return err
	}
	peers, err := parsePeers(*members)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(peers, func(p raftstore.Peer) bool { return p.Name == *name })
	if i < 0 || *dir == "" {
		return fmt.Errorf("-name %q must be one of -peers, and -dir is required", *name)
	}
	if *withParent {
		plugin.ExitWithParent()
	}
	if err := pprofserver.Start(); err != nil {
		return err
	}
	return raftstore.Serve(ctx, raftstore.Config{
		Peer: peers[i], Peers: peers, Dir: *dir, Role: *role, Metrics: *metrics, Sync: *sync,
		Heartbeat: *heartbeat, Election: *election, SnapshotThreshold: *threshold,
	})
}
