package executor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// sharedClusterEvent is the kind of event that names the runs on a shared cluster.
const sharedClusterEvent = "shared-cluster"

// sharedCluster is a cluster on which several sides of a round take turns. Each side has its own
// plugin process. The owner has the most threads and the lowest emulated latencies, and deploys
// and warms up the cluster. The other sides are its guests.
type sharedCluster struct {
	owner    *side
	guests   []*side
	user     *side             // had the latest turn; nil before the first
	accounts *node.Accounts    // nil until the cluster is deployed
	warmUps  []driver.Incident // the outcomes of the owner's automatic warm-ups
}

// shareClusters makes each planned guest use its owner's cluster, if other processes can reach
// that cluster. Otherwise the guest deploys its own.
func (r *round) shareClusters() {
	launched := moreslices.Filter(r.sides, func(s *side) bool { return s.failure == nil })
	for _, sides := range selection.Partition(launched, func(s *side) string { return s.run.Cluster() }) {
		c := &sharedCluster{owner: slices.MaxFunc(sides, func(a, b *side) int { return experiment.CompareAsOwner(a.run, b.run) })}
		if p := c.owner.prepared; !p.deployed() || p.inGenerator() {
			continue
		}
		for _, s := range sides {
			if s == c.owner || !s.run.Guest {
				continue
			}
			s.run.Load = s.run.PlannedLoad()
			s.prepared.run = s.run
			s.shared = c
			c.owner.shared = c
			c.guests = append(c.guests, s)
			c.owner.deployment.invite(s.deployment)
		}
	}
}

// sharesCluster reports whether the side takes turns with others on one cluster. s may be nil.
func (s *side) sharesCluster() bool { return s != nil && s.shared != nil }

// isGuest reports whether the side uses another side's cluster. s may be nil.
func (s *side) isGuest() bool { return s.sharesCluster() && s.shared.owner != s }

// owner returns the side that deploys this side's cluster.
func (s *side) owner() *side {
	if s.shared == nil {
		return s
	}
	return s.shared.owner
}

// ownersFirst moves the guests behind the other sides, and otherwise keeps the order.
func ownersFirst(sides []*side) []*side {
	guests := moreslices.Filter(sides, func(s *side) bool { return s.isGuest() })
	return append(moreslices.Filter(sides, func(s *side) bool { return !s.isGuest() }), guests...)
}

// admitGuests hands the owner's running cluster to the guests.
func (c *sharedCluster) admitGuests() {
	cluster := c.owner.deployment.cluster
	for _, guest := range c.guests {
		guest.deployment.cluster, guest.deployment.disk = cluster, c.owner.deployment.disk
	}
	deployed, _ := cluster.(*node.Cluster)
	c.accounts = node.NewAccounts(deployed)
}

// useCluster attributes the resource usage and the server metrics of a shared cluster to this
// side from now on. No load may be running.
func (s *side) useCluster(ctx context.Context) {
	c := s.shared
	if c == nil || c.user == s {
		return
	}
	if c.user != nil {
		c.user.cpu.Release(ctx)
	}
	if c.user != nil && c.scraped() {
		c.accounts.Charge(ctx, 0) // no run caused the work of answering a scrape
		s.metrics.Load().collecting().TakeOver(c.user.metrics.Load().collecting())
	}
	c.user = s
	c.accounts.Charge(ctx, s.writer.ID())
}

// scraped reports whether the runs on the cluster collect server metrics. c may be nil.
func (c *sharedCluster) scraped() bool { return c != nil && c.owner.prepared.wantsMetrics() }

// keepsIncident reports whether an incident belongs in the side's run. A guest's warm-up is too
// short to judge, so the outcome of the owner's warm-up replaces its own. s may be nil.
func (s *side) keepsIncident(i driver.Incident) bool {
	if !s.sharesCluster() || !strings.HasPrefix(string(i.Kind), "warm-up-") {
		return true
	}
	if s.isGuest() {
		return false
	}
	s.shared.warmUps = append(s.shared.warmUps, i)
	return true
}

// archive records in each run whose cluster it used, and how warm that cluster was. No load may
// be running.
func (c *sharedCluster) archive() {
	detail := fmt.Sprintf("%s took turns on the cluster that run %d warmed up with %s",
		format.Count(len(c.guests)+1, "run"), c.owner.writer.ID(), format.Count(c.owner.run.Threads, "thread"))
	_ = c.owner.writer.Event(record.Event{Kind: sharedClusterEvent, Detail: detail}) // see RunWriter
	for _, guest := range c.guests {
		_ = guest.writer.Event(record.Event{Kind: sharedClusterEvent, Detail: detail})
		for _, i := range c.warmUps {
			_ = guest.writer.Event(record.Event{Kind: string(i.Kind), Detail: i.Detail})
			if i.Kind == record.WarmUpNotSteady {
				guest.warn(warning.WarmUpNotSteady.New(warning.Detail(i.Detail)))
			}
		}
	}
}
