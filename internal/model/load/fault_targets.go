package load

import "strconv"

// Target selects the nodes of a fault: by a role that is looked up at injection time, by a
// rule such as "majority", or by node number.
type Target string

// The named targets. Random choices depend only on the run's seed.
const (
	ToLeader    Target = "leader"
	ToFollower  Target = "follower"  // any node but the leader
	ToFollowers Target = "followers" // the largest minority without the leader
	ToAny       Target = "any"
	ToAll       Target = "all"
	ToMajority  Target = "majority" // the smallest majority
	ToMinority  Target = "minority" // the largest minority
	ToEach      Target = "each"     // the next node in order at each injection
)

// Targets lists the named targets.
var Targets = Words[Target]{ToLeader, ToFollower, ToFollowers, ToAny, ToAll, ToMajority, ToMinority, ToEach}

// SparesLeader reports whether the target consists of followers.
func (t Target) SparesLeader() bool { return t == ToFollower || t == ToFollowers }

// ByRole reports whether the target's nodes depend on which node leads.
func (t Target) ByRole() bool { return t == ToLeader || t.SparesLeader() }

// Number returns the node number in the target, starting at 1, or 0 if it is not a number.
func (t Target) Number() int {
	n, err := strconv.Atoi(string(t))
	if err != nil || n < 1 || strconv.Itoa(n) != string(t) {
		return 0
	}
	return n
}

// Count returns how many nodes one injection affects in a cluster of the given size.
func (t Target) Count(nodes int) int {
	switch {
	case t == ToAll:
		return nodes
	case t == ToMajority:
		return nodes/2 + 1
	case t == ToMinority, t == ToFollowers:
		return (nodes - 1) / 2
	case t == ToFollower && nodes == 1, t.Number() > nodes:
		return 0
	}
	return 1
}
