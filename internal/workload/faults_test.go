package workload

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/load"
)

// The faults come from ParamFaults, which no definition declares.
func TestFaultsCanBeAddedToAnyWorkload(t *testing.T) {
	d := parsed(t, valid)
	kill := load.PlannedFault{Do: load.Kill, To: load.ToLeader, At: 500 * time.Millisecond}
	pause := load.PlannedFault{Do: load.Pause, To: load.ToEach, Every: time.Second, For: 200 * time.Millisecond}
	slow := load.PlannedFault{Do: load.SlowDisk, By: load.Amount{Time: 50 * time.Millisecond}, To: load.ToAll, At: time.Second, For: 200 * time.Millisecond}
	cut := load.PlannedFault{Do: load.Partition, To: "1", From: load.FromNodes, Way: load.In, At: time.Second, For: 200 * time.Millisecond}
	whole := load.PlannedFault{Do: load.Partition, To: "1", At: time.Second, For: 200 * time.Millisecond}
	narrow := load.PlannedFault{Do: load.Bandwidth, By: load.Amount{Rate: 1e6}, To: load.ToAll, At: time.Second, For: 200 * time.Millisecond}
	for text, c := range map[string]struct {
		kept string // canonical value of the parameter
		want []load.PlannedFault
	}{
		"none":                                        {"", nil},
		"kill:leader@0.5s":                            {"kill:leader@500ms", []load.PlannedFault{kill}},
		"kill:leader@500ms+0ms":                       {"kill:leader@500ms", []load.PlannedFault{kill}},
		"slow-disk=0.05s:all@1s+200ms":                {"slow-disk=50ms:all@1s+200ms", []load.PlannedFault{slow}},
		"partition:1:nodes:in@1s+200ms":               {"partition:1:nodes:in@1s+200ms", []load.PlannedFault{cut}},
		"partition:1:all:both@1s+200ms":               {"partition:1@1s+200ms", []load.PlannedFault{whole}},
		"bandwidth=1000kbit:all@1s+200ms":             {"bandwidth=1Mbit:all@1s+200ms", []load.PlannedFault{narrow}},
		" kill:leader@500ms  pause:each/1000ms+200ms": {"kill:leader@500ms pause:each/1s+200ms", []load.PlannedFault{kill, pause}},
		"kill:leader@25.0% pause:each/50%+10%":        {"kill:leader@25% pause:each/50%+10%", []load.PlannedFault{kill, pause}},
	} {
		canonical, err := d.ParamValue(ParamFaults, text)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{text, canonical} { // both must give the same faults
			l, values, err := d.Bind(map[string]string{ParamFaults: text})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, l.Phases[1].Faults); diff != "" || l.Phases[1].Faulty != (c.want != nil) || l.Phases[0].Faulty {
				t.Errorf("%s: %s", text, diff)
			}
			if got, has := values[ParamFaults]; got != c.kept || has != (c.want != nil) {
				t.Errorf("%s is kept as %q", text, got)
			}
		}
	}
}

func TestRejectsInvalidFaultStrings(t *testing.T) {
	d := parsed(t, valid)
	for text, want := range map[string]string{
		"":                        `no fault in "": want a fault such as kill:leader@5s, or none`,
		"kill":                    "invalid fault: want a form such as kill:leader@5s, pause:any@5s+2s (with a duration) or delay=50ms:any@5s+2s (with an amount)",
		"kill:leader@soon":        `"soon" is not a duration such as 500ms, 10s or 2m, or a percentage of the phase such as 25%`,
		"kill:leader@1s+":         "invalid fault: want a form such as kill:leader@5s, pause:any@5s+2s (with a duration) or delay=50ms:any@5s+2s (with an amount)",
		"kill:leader@1s+101%":     `"101%" is not a duration such as 500ms, 10s or 2m, or a percentage of the phase such as 25%, or the word failover`,
		"slow-disk:any@1s+1s":     "slow-disk needs an amount (`by`): the added latency, such as 50ms",
		"slow-disk=x:any@1s+1s":   `invalid amount "x": want a positive value such as 50ms, 5% or 10Mbit`,
		"kill=1s:any@1s":          "kill takes no amount: remove `by`",
		"pause:any@1s":            "pause needs a duration, such as @1s+5s (in YAML, `for: 5s`)",
		"kill:any@1s,stop:any@2s": "separate faults with spaces, or pass each one separately",
		"loss=5%:1:node@1s+1s":    `invalid link selector "node": want the other end of the links (all, nodes, clients), then a direction (both, in, out)`,
		"loss=5%:1:in:all@1s+1s":  `invalid link selector "all": want the other end of the links (all, nodes, clients), then a direction (both, in, out)`,
		"burn:any@1s":             `do: "burn" is not one of ` + load.ActionNames().String(),
		"kill:any@1s burn:any@1s": `burn:any@1s: do: "burn" is not one of ` + load.ActionNames().String(),
	} {
		if _, err := d.ParamValue(ParamFaults, text); err == nil || err.Error() != "w.yaml:1:1: parameter faults="+text+": "+want {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, _, err := d.Bind(map[string]string{ParamFaults: "kill:any@-1s"}); err == nil || err.Error() != "w.yaml:15:5: phase mix: at: -1s is negative" {
		t.Errorf("%v", err)
	}
	const late = "w.yaml:15:5: phase mix: kill is scheduled at 5s, but the phase ends after 2s: inject it earlier, or lengthen the phase"
	if _, _, err := d.Bind(map[string]string{ParamFaults: "kill:any@5s"}); err == nil || err.Error() != late {
		t.Errorf("%v", err)
	}
}

// Faults are part of the canonical form.
func TestFaultsAffectHash(t *testing.T) {
	d := parsed(t, withPhase(own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: 2, at: 1000ms, for: 0s}, {do: pause, to: any, every: 2s, for: 1s}]"))
	const want = `{"name":"one","version":1,"seed":1,"params":[],"space":"thread","choose":"sequential","count":"","size":"2000000","phases":[` +
		`{"name":"p","warmup":false,"mix":[{"op":"get","weight":"1"}],"for":"9s","ops":"","fill":false,` +
		`"faults":[{"do":"kill","to":"2","at":"1s"},{"do":"pause","to":"any","every":"2s","for":"1s"}]}]}`
	if got := string(d.Canonical()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
