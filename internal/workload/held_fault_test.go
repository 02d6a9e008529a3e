package workload

import (
	"strings"
	"testing"
)

func TestAHeldFaultHasOneSpelling(t *testing.T) {
	d := parsed(t, valid)
	for length, want := range map[string]string{"failover": "failover", "failover:30s": "failover", "failover:120s": "failover:2m0s"} {
		got, err := d.ParamValue(ParamFaults, "pause:leader@1s+"+length)
		if err != nil || got != "pause:leader@1s+"+want {
			t.Errorf("%s: %q, %v", length, got, err)
		}
		l, _, err := d.Bind(map[string]string{ParamFaults: got})
		if err != nil || !l.Phases[1].HoldsFault() || !l.Phases[1].Failover {
			t.Errorf("%s is not held: %v", got, err)
		}
	}
}

func TestRejectsAFaultThatCannotBeHeld(t *testing.T) {
	const held = "{do: kill, to: leader, at: 1s, for: failover}"
	for phase, want := range map[string]string{
		"for: 9s, faults: [{do: kill, to: leader, at: 1s, for: 'failover:0s'}]":   "invalid limit",
		"for: 9s, faults: [{do: kill, to: leader, at: 1s, for: 'failover:soon'}]": "invalid limit",
		"for: 9s, faults: [{do: kill, to: leader, at: failover}]":                 "is not a duration",
		"for: 9s, faults: [{do: kill, to: leader, every: 1s, for: failover}]":     "cannot repeat",
		"for: 9s, faults: [{do: kill, to: majority, at: 1s, for: failover}]":      "must spare a majority",
		"for: 9s, faults: [{do: compact, at: 1s, for: failover}]":                 "takes no duration",
		"for: 9s, faults: [" + held + ", {do: compact, at: 2s}]":                  "the only fault",
		"for: 9s, until-recovered: 1m, faults: [" + held + "]":                    "its own limit",
		"for: 9s, rate: 1, rate-to: 9, faults: [" + held + "]":                    "a ramp",
		"ops: 9, faults: [" + held + "]":                                          "needs a phase with a duration",
	} {
		_, err := Parse("w.yaml", []byte(withPhase(own, "mix: {create: 1}, "+phase)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", phase, err, want)
		}
	}
}
