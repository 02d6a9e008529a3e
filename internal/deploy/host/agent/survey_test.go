package agent_test

import (
	"math"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

func TestListenersProveTheirIdentity(t *testing.T) {
	h, _, _ := served(t, math.MaxInt)
	surveyor, _ := host.AsSurveyor(h)
	opened, err := surveyor.Listen(t.Context(), "127.0.0.1")
	if err != nil || len(opened.Ports) != 2 {
		t.Fatal(opened, err)
	}
	defer h.ReleasePorts(opened.Ports...) // TestMain detects a listener that stays open
	err = surveyor.Reach(t.Context(), opened)
	if err != nil {
		t.Error(err)
	}
	opened.Token = "another"
	err = surveyor.Reach(t.Context(), opened)
	if err == nil {
		t.Error("a listener with another token was accepted")
	}
}
