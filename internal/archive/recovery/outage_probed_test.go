package recovery

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestAProbeTimesOnlyTheOutageThatBeginsWithTheFault(t *testing.T) {
	// hanging writes until a request times out after 5 s, and then until `end`.
	hanging := func(from, end time.Duration) []sample.Sample {
		samples := append(steady(sample.OpSet, from), request(sample.OpSet, from, from+5*s, sample.Timeout))
		return append(samples, every(2*ms, from+5*s, end)...)
	}
	for name, c := range map[string]struct {
		samples            []sample.Sample
		probe, outage      time.Duration
		probed, noFailover bool
	}{
		"the load waits for its timeout":   {samples: hanging(3*s, 12*s), probe: 1200 * ms, outage: 1200 * ms, probed: true},
		"the load writes before the probe": {samples: hanging(3*s, 12*s), probe: 6 * s, outage: 5 * s, probed: true},
		"writes stop after the probe":      {samples: hanging(5*s, 12*s), probe: 20 * ms, outage: 5 * s},
		"only the load writes again":       {samples: hanging(3*s, 12*s), outage: 5 * s},
		"only the probe writes again":      {samples: hanging(3*s, 0), probe: 1200 * ms, outage: 5 * s},
		"nobody writes again":              {samples: hanging(3*s, 0), outage: 5 * s, noFailover: true},
	} {
		f := record.Fault{Injected: 3 * s, Held: true, StoreOutage: c.probe}
		impacts, err := Of(record.Phase{Ended: 12 * s}, []record.Fault{f}, nil, func(take func(int, []sample.Sample)) error {
			take(0, c.samples)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		f.Recovery = impacts[0]
		if (f.Recovery.Outage-c.outage).Abs() > 10*ms || f.Probed() != c.probed || f.NoFailover() != c.noFailover {
			t.Errorf("%s: %+v", name, f.Recovery)
		}
	}
}
