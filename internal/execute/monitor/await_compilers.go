package monitor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
)

const (
	compilerPoll    = 50 * time.Millisecond
	maxCompilerWait = 2 * time.Second
	// compilerCores is the CPU usage above which a node without load is still compiling. All compilers may share one core.
	compilerCores = 0.1
)

// AwaitCompilers waits for up to two seconds until the nodes are idle. No load may be running.
//
// A JIT compiler works in the background on what the warm-up and the latest scrape have made hot. Where the
// nodes share a few cores, that work would delay the first requests of a phase by far more than their service time.
func AwaitCompilers(ctx context.Context, clocks CPUClocks) {
	deadline := time.Now().Add(maxCompilerWait)
	before, err := clocks.CPUTimes(ctx)
	for err == nil && time.Now().Before(deadline) { // the account of the phase reports an unreadable node
		select {
		case <-ctx.Done():
			return
		case <-time.After(compilerPoll):
		}
		var after []node.CPUTime
		after, err = clocks.CPUTimes(ctx)
		if err == nil && busiestCores(before, after) < compilerCores {
			return
		}
		before = after
	}
}

// busiestCores returns the highest CPU usage of a node during one poll.
func busiestCores(before, after []node.CPUTime) (cores float64) {
	for i, now := range after {
		cores = max(cores, float64(now.Used-before[i].Used)/float64(compilerPoll))
	}
	return cores
}
