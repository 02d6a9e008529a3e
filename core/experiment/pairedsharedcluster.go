package experiment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deployment/upsert"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// guestWarmUp is how long a guest warms up its own process, sessions and keys.
const guestWarmUp = 500 * time.Millisecond

// sharingWarmUp is how long a guest with shared connections warms up. Its pipelined requests take
// other paths through the servers.
const sharingWarmUp = time.Second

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

// PlannedLoad returns the load that the run is expected to execute. It differs from [Run.Load]
// only in a guest's shorter warm-up.
func (r Run) PlannedLoad() *load.Load {
	if !r.Guest {
		return r.load
	}
	longest := guestWarmUp
	if r.SharesConnections {
		longest = sharingWarmUp
	}
	short := *r.load
	short.Phases = slices.Clone(short.Phases)
	for i, phase := range short.Phases {
		if !onlyWarmsUp(r.load, phase) {
			continue
		}
		short.Phases[i].For = min(phase.For, longest)
		if phase.Auto != nil { // an automatic warm-up also keeps keys from accumulating
			short.Phases[i].Auto = &load.Auto{Least: min(phase.Auto.Least, longest)}
		}
	}
	return &short
}

// onlyWarmsUp reports whether a phase can be shortened without changing the data on which
// later phases work.
func onlyWarmsUp(l *load.Load, phase load.Phase) bool {
	if !phase.Warmup || phase.For == 0 || phase.Auto != nil {
		return phase.Auto != nil
	}
	paced := slices.ContainsFunc(phase.Each(), func(p load.Phase) bool { return p.Rate > 0 || p.Active > 0 })
	sharesKeys := slices.ContainsFunc(l.Each(), func(own *load.Load) bool { return own.Keys.Space != load.SpaceThread })
	changesKeys := slices.ContainsFunc(phase.Mix, func(s load.Share) bool {
		return s.Op.Effect() == sample.EffectCreate || s.Op.Effect() == sample.EffectDelete
	})
	changesKeys = changesKeys || !upsert.OnlyOverwrites(l, phase)
	return !paced && (!sharesKeys || !changesKeys) // in a thread space, a warm-up has keys of its own
}

// shareClusters makes each planned guest use its owner's cluster, if other processes can reach
// that cluster. Otherwise the guest deploys its own.
func (r *round) shareClusters() {
	launched := slices.DeleteFunc(slices.Clone(r.sides), func(s *side) bool { return s.failure != nil })
	for _, sides := range groupBy(launched, func(s *side) string { return s.run.cluster() }) {
		c := &sharedCluster{owner: slices.MaxFunc(sides, func(a, b *side) int { return compareAsOwner(a.run, b.run) })}
		if p := c.owner.prepared; !p.deployed() || p.inGenerator() {
			continue
		}
		for _, s := range sides {
			if s == c.owner || !s.run.Guest {
				continue
			}
			s.run.load = s.run.PlannedLoad()
			s.prepared.run = s.run
			s.shared, c.owner.shared, c.guests = c, c, append(c.guests, s)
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
	guests := slices.DeleteFunc(slices.Clone(sides), func(s *side) bool { return !s.isGuest() })
	return append(slices.DeleteFunc(slices.Clone(sides), (*side).isGuest), guests...)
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
		c.user.cpu.release(ctx)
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
		count(len(c.guests)+1, "run"), c.owner.writer.ID(), count(c.owner.run.Threads, "thread"))
	_ = c.owner.writer.Event(record.Event{Kind: sharedClusterEvent, Detail: detail}) // see RunWriter
	for _, guest := range c.guests {
		_ = guest.writer.Event(record.Event{Kind: sharedClusterEvent, Detail: detail})
		for _, i := range c.warmUps {
			_ = guest.writer.Event(record.Event{Kind: string(i.Kind), Detail: i.Detail})
			if i.Kind == record.WarmUpNotSteady {
				warn(guest.writer, guest.run, warning.WarmUpNotSteady.New(warning.Detail(i.Detail)))
			}
		}
	}
}
