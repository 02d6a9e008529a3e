package monitor

import (
	"errors"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
)

func TestFailureNamesTheCauseOfAnExit(t *testing.T) {
	failure := errors.New("failed")
	heap := &driver.Heap{Advice: "raise it"}
	for cause, want := range map[string]string{
		"":                        "failed",
		"no space left on device": "failed; n exited: no space left on device",
		"Java heap space":         "failed; n exited: Java heap space; raise it",
	} {
		lost := Losses{nodes: []node.LifecycleEvent{{Node: "n", Cause: cause}}}
		if got := lost.Explain(failure, heap); got.Error() != want || !errors.Is(got, failure) {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := lost.Explain(nil, heap); got != nil {
			t.Errorf("a complete run failed: %v", got)
		}
	}
}
