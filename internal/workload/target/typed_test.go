package target

import "testing"

func TestCheckUnit(t *testing.T) {
	for text, rejected := range map[string]bool{
		"p99<50m": true, "get:median ≤ 0.5 m": true, "service-max<=5m": true, "cpu<150m": true, "node-cpu<150m": true, "mean < 1e2m": true,
		"p99<50ms": false, "p99<2min": false, "p99<50m0s": false, "max<1m30s": false,
		"outage<2m": false, "recovery<5m": false, "staleness<1m": false, "throughput>=1M": false,
	} {
		_, err := Parse(text)
		if err != nil {
			t.Errorf("an archived target %s cannot be read: %v", text, err)
		}
		err = CheckUnit(text)
		if (err != nil) != rejected {
			t.Errorf("%s: got the error %v, want one: %v", text, err, rejected)
		}
	}
}
