package nextcommand

import "testing"

func TestWithRepeats(t *testing.T) {
	for command, want := range map[string]string{
		"benchctl run w --store a,b":                   "benchctl run w --store a,b --repeat 12",
		"benchctl run w --repeat 3 --threads 2":        "benchctl run w --threads 2 --repeat 12",
		"benchctl run --repeat=3 w":                    "benchctl run w --repeat 12",
		`benchctl run --label 'a=it'\''s  --repeat 3'`: `benchctl run --label 'a=it'\''s  --repeat 3' --repeat 12`,
		"benchctl run -- w":                            "",
		"benchctl import results.csv":                  "",
		"":                                             "",
	} {
		if got := WithRepeats(command, 12); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestWithoutShort(t *testing.T) {
	for command, want := range map[string]string{
		"run w --duration 500ms --warmup=1s --timeout 1s": "run w --timeout 1s",
		"run --paired --param duration=1s w":              "run --paired w",
		"run w --duration 30s --warmup auto":              "run w --duration 30s --warmup auto",
		"run w --label duration=1s":                       "run w --label duration=1s",
	} {
		if got := WithoutShort(command, "duration", "warmup"); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestWithSettingsReplacesTheFlagsThatItOverrides(t *testing.T) {
	options := map[string]string{"a.sync": "true"}
	for command, want := range map[string]string{
		"benchctl run --store a,b": "benchctl run --store a,b --reads stale --option a.sync=true",
		"benchctl suite run s --reads=linearizable --option a.sync=false --option a.x=1": "benchctl suite run s --option a.x=1 --reads stale --option a.sync=true",
		"benchctl run --option=a.sync=false --reads sequential w":                        "benchctl run w --reads stale --option a.sync=true",
		"benchctl import f": "",
		"benchctl run -- w": "",
	} {
		if got := WithSettings(command, "stale", options); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestWithTargets(t *testing.T) {
	for command, want := range map[string]string{
		"benchctl suite run sizing --require 'p99<50ms' --nodes 3 --require=outage<3s": "benchctl suite run sizing --nodes 3 --require 'p99<8ms'",
		"benchctl import runs.csv": "",
	} {
		got := WithTargets(command, []string{"p99<8ms"})
		if got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestInArchive(t *testing.T) {
	t.Chdir("/")
	for command, want := range map[string]string{
		"benchctl runs":                                "benchctl runs --archive '/my runs.db'",
		"benchctl --archive=old.db show 1":             "benchctl show 1 --archive '/my runs.db'",
		"benchctl run --archive 'a b.db' --store etcd": "benchctl run --store etcd --archive '/my runs.db'",
		"benchctl sql 'select  1 -- --archive x'":      "benchctl sql 'select  1 -- --archive x' --archive '/my runs.db'",
		"benchctl bisect -- make --archive  x":         "benchctl bisect --archive '/my runs.db' -- make --archive  x",
	} {
		got := InArchive(command, "my runs.db")
		if got != want || InArchive(got, "my runs.db") != got {
			t.Errorf("%s becomes\n%s, want\n%s", command, got, want)
		}
	}
}

func TestEachSlowerDiskGetsTheBudget(t *testing.T) {
	for command, want := range map[string]string{
		"benchctl run w":              "benchctl run w --disk 0s,1ms,3ms",
		"benchctl run --budget 80s w": "benchctl run w --budget 4m --disk 0s,1ms,3ms",
		"benchctl run w --budget=1h":  "benchctl run w --budget 3h --disk 0s,1ms,3ms",
	} {
		got := OnSlowerDisks(command)
		if got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}
