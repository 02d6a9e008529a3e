package monitor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
)

// compilingCluster has an idle node, and one that uses half a core for some time.
type compilingCluster struct {
	began   time.Time
	busyFor time.Duration
	failure error
}

func (c compilingCluster) CPUTimes(context.Context) ([]node.CPUTime, error) {
	return []node.CPUTime{{Node: "idle"}, {Node: "busy", Used: min(time.Since(c.began), c.busyFor) / 2}}, c.failure
}

func TestAwaitCompilersEndsWhenTheNodesAreIdle(t *testing.T) {
	for name, c := range map[string]struct {
		cluster compilingCluster
		want    time.Duration
	}{
		"idle":       {compilingCluster{}, compilerPoll},
		"compiling":  {compilingCluster{busyFor: 400 * time.Millisecond}, 400*time.Millisecond + compilerPoll},
		"never idle": {compilingCluster{busyFor: time.Hour}, maxCompilerWait},
		"unreadable": {compilingCluster{busyFor: time.Hour, failure: errors.New("no process")}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c.cluster.began = time.Now()
				AwaitCompilers(t.Context(), c.cluster)
				if waited := time.Since(c.cluster.began); waited != c.want {
					t.Errorf("waited %v, want %v", waited, c.want)
				}
			})
		})
	}
}
