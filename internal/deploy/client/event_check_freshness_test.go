package client

import (
	"math"
	"testing"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestFreshnessIsValidated(t *testing.T) {
	for name, change := range map[string]func(*driverpb.Freshness){
		"valid":                 func(*driverpb.Freshness) {},
		"another phase":         func(e *driverpb.Freshness) { e.Phase = -1 },
		"nothing checked":       func(e *driverpb.Freshness) { e.Reset() },
		"more than were read":   func(e *driverpb.Freshness) { e.Checked = 11 },
		"not a fraction":        func(e *driverpb.Freshness) { e.StaleFraction = math.NaN() },
		"hidden stale reads":    func(e *driverpb.Freshness) { e.StaleFraction = 0 },
		"p99 above the maximum": func(e *driverpb.Freshness) { e.P99Ns = 6 },
	} {
		i, e := &inspector{stages: make([]load.Stage, 1), next: 1}, &driverpb.Freshness{Reads: 10, Checked: 10, Stale: 1, StaleFraction: 0.1, P99Ns: 5, MaxNs: 5}
		change(e)
		if err := i.freshness(e); (err == nil) != (name == "valid") || i.freshness(e) == nil {
			t.Errorf("%s: got %v, or a second report was accepted", name, err)
		}
	}
}
