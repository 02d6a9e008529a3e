package safety

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrGuard matches the failure of a run that was stopped to protect a cluster's storage or connections.
var ErrGuard = errors.New("stopped to protect the cluster")

// CheckResources rejects the runs on one existing cluster with a [experiment.Refused] error, unless their
// storage and connections fit into it together. A capacity search does not know its steps
// beforehand, so it checks each of them when it begins.
func CheckResources(p *experiment.Plan, admitted []Admission) error {
	if p.Capacity != nil {
		return admitted[0].checkMemory()
	}
	_, err := Allowance(admitted)
	return err
}

// Allowance is like CheckResources. It returns the space that each run may use for the phases
// that can be shortened, or 0 if none is to be shortened.
func Allowance(admitted []Admission) (int64, error) {
	for _, a := range admitted {
		if err := cmp.Or(a.checkConnections(), a.checkMemory()); err != nil {
			return 0, err
		}
	}
	first := strictest(admitted)
	policy, space := first.Policy(), first.Cluster.Space
	if policy.Full(space) {
		reason := first.Run.Where() + " is nearly full: " + policy.Usage(*space)
		return 0, &experiment.Refused{Reason: reason + first.Reclaim()}
	}
	var (
		lasting   float64 // the bytes that stay in use after the runs
		peak      float64 // the most bytes that are in use only during a run or round
		minPerRun float64 // the bytes that a run needs for its phases that can be shortened
		flexible  float64 // the number of runs that share the spare space
	)
	together := 1.0 // the runs that hold their space at the same time, although it is freed afterwards
	for _, a := range admitted {
		w := a.writer()
		v := w.Volume()
		if !w.Cost.History {
			sides := float64(a.Sides())
			together = max(together, sides)
			peak = max(peak, sides*(v.Fixed+v.Transient))
		} else {
			lasting += v.Fixed
			peak = max(peak, v.Transient)
			if v.Min > 0 {
				flexible++
			}
		}
		minPerRun = max(minPerRun, v.Min)
	}
	flexible = max(flexible, together)
	room := float64(policy.Room(space))
	if need := lasting + peak + flexible*minPerRun; need > room {
		return 0, first.SuggestLimit(&experiment.Refused{Reason: first.tooLittleRoom(len(admitted), need, lasting > 0)})
	}
	if minPerRun == 0 {
		return 0, nil
	}
	spare := policy.Spare(space, lasting+peak)
	return int64(max(spare/flexible, minPerRun)), nil
}

// strictest returns the admission with the least room. The names of one cluster can have different
// users, of whom only some may see its limit.
func strictest(admitted []Admission) Admission {
	room := func(a Admission) int64 { return a.Policy().Room(a.Cluster.Space) }
	return slices.MinFunc(admitted, func(a, b Admission) int { return cmp.Compare(room(a), room(b)) })
}

// ClusterNames returns all names under which the plan uses the run's cluster.
func (a Admission) ClusterNames() []string { return a.Names.Of(a.Run.Where()) }

func (a Admission) otherNames() []string {
	own := a.Run.Where()
	return slices.DeleteFunc(a.ClusterNames(), func(name string) bool { return name == own })
}

// ClusterKey is equal for the admissions on one cluster.
func (a Admission) ClusterKey() string { return strings.Join(a.ClusterNames(), "\n") }

// where names the run's cluster, with its other names.
func (a Admission) where() string {
	others := a.otherNames()
	if len(others) == 0 {
		return a.Run.Where()
	}
	return a.Run.Where() + " (the same cluster as " + strings.Join(others, " and ") + ")"
}

// Sides returns the most runs that use the cluster at the same time. A round has one run for each name.
func (a Admission) Sides() int {
	if !a.Paired {
		return 1
	}
	return len(a.ClusterNames())
}

// Policy returns the limit on the cluster's storage, from what the cluster reports and the user has stated.
func (a Admission) Policy() quota.Policy {
	stated := quota.Statement{Named: a.Terms.NamedLimits, Limit: a.Terms.StorageLimit, Free: a.Terms.FreeSpace}
	return quota.Plan(storename.Driver(a.Run.Store), a.Cluster.Space, stated)
}

// Resource returns the resource that the cluster's data use up.
func (a Admission) Resource() quota.Resource {
	return quota.ResourceOf(storename.Driver(a.Run.Store), a.Cluster.Space)
}

func (a Admission) checkMemory() error {
	if err := a.Resource().CheckMemory(a.Cluster.Space, a.Terms.NamedLimits); err != nil {
		return &experiment.Refused{Reason: a.Run.Where() + ": " + err.Error()}
	}
	return nil
}

// writer describes the run's writes. A run that compacts reuses the space of its history, as
// the readings of the usage will show.
func (a Admission) writer() quota.Writer {
	cost := a.Cluster.WriteCost
	if a.compactsHistory() {
		cost.History = false
	}
	return quota.Writer{Load: a.Run.Load, Threads: a.Run.Threads, Root: driver.Setup{KeyPrefix: a.Terms.KeyPrefix}.Root(), Cost: cost}
}

func (a Admission) compactsHistory() bool { return a.Run.Load.Compacts() && a.Policy().Limit > 0 }

// Reclaim returns the driver's advice on reclaiming space as a clause to append to a message, or "".
func (a Admission) Reclaim() string {
	if space := a.Cluster.Space; space != nil && space.Reclaim != "" {
		return "; " + space.Reclaim
	}
	return ""
}

func (a Admission) tooLittleRoom(runs int, need float64, adds bool) string {
	who := "a run needs"
	if runs > 1 && adds {
		who = "the " + format.Count(runs, "run") + " need"
	} else if a.Sides() > 1 {
		who = "the " + format.Count(a.Sides(), "run") + " of a round need"
	}
	policy, space := a.Policy(), a.Cluster.Space
	bound := a.Budget(policy)
	if policy.Limit > 0 {
		bound = fmt.Sprintf("only %s can be written safely, with %s", format.Size(policy.Room(space)), policy.Usage(*space))
	}
	size := format.Size(int64(min(need, 1<<62)))
	return fmt.Sprintf("%s up to %s of storage on %s, but %s: use less data, or fewer or shorter runs", who, size, a.where(), bound)
}

// SuggestLimit tells the user how to state the cluster's limit, if a default budget applies.
func (a Admission) SuggestLimit(err error) error {
	if policy := a.Policy(); policy.Given || policy.Limit > 0 {
		return err
	}
	return usererr.WithValue(usererr.GiveStorageLimit, a.Resource().Advice(a.Cluster.Space), err)
}
