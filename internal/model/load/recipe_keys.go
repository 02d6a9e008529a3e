package load

import "github.com/benchctl/benchctl/core/sample"

// outsideRoom is the maximum number of bytes that nameOutside appends to the prefix.
const outsideRoom = len("/b/") + 3 + 2*20

// nameOutside generates the key for a recipe operation. These keys are outside the key
// space, with a separate prefix for each kind:
//
//	PREFIX/l/NUMBER        a shared lock, chosen with the key distribution
//	PREFIX/x/NUMBER        the ephemeral key or the lock of an extra session, never reused
//	PREFIX/e/              the election, shared by all threads
//	PREFIX/b/PHASE/ROUND/  a barrier, shared by every thread's ROUND-th barrier operation
//
// An operation that has no target has no key.
func (g *Generator) nameOutside(target sample.Target) {
	g.key = append(g.key[:0], g.prefix...)
	switch target {
	case sample.TargetLock:
		number := g.keys.choose(g.keys.shared)
		g.key = appendDecimal(append(append(append(g.key, "/l"...), g.owner...), '/'), number, keyDigits)
	case sample.TargetClient:
		number := g.thread + g.expires*g.threads
		g.expires++
		g.key = appendDecimal(append(g.key, "/x/"...), number, keyDigits)
	case sample.TargetElection:
		g.key = append(g.key, "/e/"...)
	case sample.TargetBarrier:
		g.key = appendDecimal(append(g.key, "/b/"...), int64(g.phase), 2)
		g.key = appendDecimal(append(g.key, '/'), g.rounds, keyDigits)
		g.key = append(g.key, '/')
		g.rounds++
	default: // no target
		g.key = g.key[:0]
	}
}
