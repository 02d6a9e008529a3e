package raftstore

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

// Nodes holds the cluster members that run in this process.
type Nodes struct {
	mu      sync.Mutex
	configs map[string]Config
	running map[string]*node
}

// Provision replaces the node configurations. It does not start any node.
func (ns *Nodes) Provision(configs []Config) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	ns.configs, ns.running = map[string]Config{}, map[string]*node{}
	for _, c := range configs {
		ns.configs[c.Name] = c
	}
}

// Start starts a node from the state in its directory. It does not wait for a leader.
func (ns *Nodes) Start(name string) error {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	config, ok := ns.configs[name]
	if !ok {
		return fmt.Errorf("there is no node %s in this process", name)
	}
	if ns.running[name] != nil {
		return fmt.Errorf("node %s is already running", name)
	}
	n, err := startNode(config)
	if err != nil {
		return err
	}
	ns.running[name] = n
	return nil
}

// Stop shuts a node down gracefully.
func (ns *Nodes) Stop(name string) error { return ns.end(name, (*node).stop) }

// Kill stops a node as a crash would.
func (ns *Nodes) Kill(name string) error { return ns.end(name, (*node).kill) }

func (ns *Nodes) end(name string, how func(*node) error) error {
	ns.mu.Lock()
	n := ns.running[name]
	delete(ns.running, name)
	ns.mu.Unlock()
	if n == nil {
		return fmt.Errorf("node %s is not running", name)
	}
	return how(n)
}

// leader returns the leader, or nil if there is none.
func (ns *Nodes) leader() *node {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	for _, n := range ns.running {
		if !n.stopped.Load() && n.raft.State() == raft.Leader {
			return n
		}
	}
	return nil
}

// of returns the running node with the given address, or nil.
func (ns *Nodes) of(address string) *node {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	for _, n := range ns.running {
		if n.Client == address || n.Raft == address {
			return n
		}
	}
	return nil
}

// at returns the running node at index, in name order and wrapping around. It returns nil
// if no node is running.
func (ns *Nodes) at(index int) *node {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	nodes := make([]*node, 0, len(ns.running))
	for _, n := range ns.running {
		nodes = append(nodes, n)
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.SortFunc(nodes, func(a, b *node) int { return strings.Compare(a.Name, b.Name) })
	return nodes[index%len(nodes)]
}
