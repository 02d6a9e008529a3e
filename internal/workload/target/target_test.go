package target

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseAndResolve(t *testing.T) {
	all := []Clients{
		{Phase: "load", Group: "leases", Ops: []string{"set"}, Offered: 50},
		{Phase: "load", Group: "pods", Ops: []string{"set", "get"}},
		{Phase: "get", Group: "pods", Ops: []string{"set"}},
	}
	for text, want := range map[string]string{
		"p99 < 50 ms":          "5e+07 load/leases/ load/pods/ get/pods/",
		"pods/set:median≤1s":   "1e+09 load/pods/set get/pods/set",
		"get:max<1µs":          "1000 load/pods/get",
		"get/*:max<1µs":        "1000 get/pods/",
		"get:memory<1KiB":      "1024 get/pods/",
		"achieved>90%":         "0.9 load/leases/",
		"leases:error-rate<=0": "0 load/leases/",
		"p98<1s":               `unknown metric "p98"`,
		"p99>1s":               "use < or <=",
		"p99<50":               "want a duration",
		"throughput>1,000":     "want a number",
		"error-rate<0.1":       "want a percentage",
		"error-rate<0%":        "use <=",
		"p99<1s, max<2s":       "want one limit",
		"leasse:p99<1s":        "did you mean leases",
		"set/pods:p99<1s":      "in this order",
		"leases/get:p99<1s":    "no measured phase has this combination",
		"pods:memory<1GB":      "not measured per group",
		"pods:achieved>1%":     "needs a phase or group with a `rate`",
		"outage<1s":            "needs a phase with faults",
	} {
		var s Scope
		parsed, err := Parse(text)
		if err == nil {
			s, err = parsed.Resolve(all)
		}
		got := fmt.Sprint(parsed.Limit)
		for _, c := range s.Clients {
			got += " " + c.Phase + "/" + c.Group + "/" + s.Op
		}
		if err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestTargetsAsPeopleTypeThem(t *testing.T) {
	for typed, plain := range map[string]string{
		"failover<3s":          "outage<3s",
		"Failover < 3 sec":     "outage<3s",
		"P99<50ms":             "p99<50ms",
		"throughput>=5k":       "throughput>=5000",
		"throughput>=5k ops/s": "throughput>=5000",
		"written<4KB":          "written<4000B",
		"memory<1gib":          "memory<1024MiB",
	} {
		want, _ := Parse(plain)
		first, _ := Parse(typed)
		got, err := Parse(first.String()) // as a plan archives it
		if err != nil || got.Metric.Name != want.Metric.Name || got.Limit != want.Limit {
			t.Errorf("%s: got %s with the limit %v (%v), want %s", typed, got, got.Limit, err, plain)
		}
	}
	for _, ambiguous := range []string{"memory<512M", "p99<5k", "throughput>5m", "error-rate<1k"} {
		if _, err := Parse(ambiguous); err == nil {
			t.Errorf("%s is accepted", ambiguous)
		}
	}
}

func TestAnotherOperationIsNoSpellingHint(t *testing.T) {
	for text, want := range map[string]bool{"set:p99<1s": false, "gets:p99<1s": true} {
		parsed, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		_, err = parsed.Resolve([]Clients{{Phase: "load", Ops: []string{"put", "get"}}})
		if err == nil || strings.Contains(err.Error(), "did you mean get") != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}
