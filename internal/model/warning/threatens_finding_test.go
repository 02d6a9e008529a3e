package warning

import (
	"math"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestThreatens(t *testing.T) {
	untested := math.Inf(1)
	for name, c := range map[string]struct {
		warning record.Warning
		lead    float64
		want    bool
	}{
		"a note":                          {BackgroundLoad.New(Fraction(0.07)), 1, false},
		"an invalid result":               {BackgroundLoad.New(Fraction(0.6)), untested, true},
		"drift":                           {Drift.New(Fraction(0.4)), 1, false},
		"a cold store":                    {NotSteady.New(), 10, true},
		"a disturbance below the lead":    {PairingDeferredWork.New(Fraction(0.1)), 1.2, false},
		"a disturbance above the lead":    {PairingDeferredWork.New(Fraction(0.2)), 1.2, true},
		"a disturbance and no leader":     {PairingDeferredWork.New(Fraction(0.06)), 0.9, true},
		"a disturbance and no interval":   {PairingDeferredWork.New(Fraction(0.06)), 0, true},
		"a disturbance and no comparison": {PairingDeferredWork.New(Fraction(0.2)), untested, false},
		"a disturbance of unknown size":   {PairingDeferredWork.New(), 10, true},
		"a warning without a code":        {FromText("odd"), 10, true},
		"an unknown code and severity":    {record.Warning{Code: "new", Severity: "fatal"}, 10, true},
	} {
		if got := Threatens(c.warning, c.lead); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
