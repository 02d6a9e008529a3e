package workload

import (
	"strings"
	"testing"
)

func TestNotationDoesNotChangeTheHash(t *testing.T) {
	const plain = `name: w
version: 1
summary: s
source: s
params:
  time: {default: 12s, help: h}
  size: {default: 4096, help: h}
keys: {space: shared, count: 12000}
values: {size: $size, compressible: 40}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - {name: a, mix: {get: 1}, for: $time, rate: 200, faults: [{do: delay, by: 50ms, to: any, at: 25%, for: 1s}]}
  - {name: b, mix: {get: 1}, for: 1m30s, rate: 5, rate-to: 9, until: p99 < 10ms}
`
	want := parsed(t, plain).SHA256()
	for _, edit := range [][2]string{
		{"source: s", "source: 2026"}, {"source: s", "source: 2026-01-31"}, {"summary: s", "summary: 3.10"}, {"help: h", "help: "},
		{"source: s", "source: s\ndescription:\nrequire:\nanswers:"}, {"version: 1", "version: '1'"},
		{"12000", "12k"}, {"12000", "0.012M"}, {"rate: 200", "rate: 0.2k/s"}, {"4096", "4.096 KB"}, {"4096", "4kib"},
		{"12000", "1.2e4"}, {"12000", "12_000"}, {"12000", "0x2ee0"},
		{"12s", "12 s"}, {"12s", "12\u00a0seconds"}, {"1m30s", "1 min 30 s"}, {"10ms", "10 ms"}, {"50ms", "50 ms"}, {"25%", "25 %"},
		{"4096", "4 KiB"}, {"rate: 200", "rate: 200/s"}, {"40}", "40%}"}, {"warmup: true", "warmup: yes"}, {"fill: true", "fill: 'true'"},
		{"[{do: delay, by: 50ms, to: any, at: 25%, for: 1s}]", "{do: delay, by: 50ms, to: any, at: 25%, for: 1s}"},
		{"help: h}", "help: how long the\n    phase lasts}"}, {"{space: shared, count: 12000}", "{\n  space: shared,\n  count: 12000,\n}"},
		{"name: w", "%YAML 1.2\n---\nname: w"}, {"10ms}\n", "10ms}\n---\n"}, {"version: 1", "version:\t1\t# first"},
	} {
		if d, err := Parse("w.yaml", []byte(strings.Replace(plain, edit[0], edit[1], 1))); err != nil || d.SHA256() != want {
			t.Errorf("%q: the definition differs (error %v)", edit[1], err)
		}
	}
	for _, edit := range [][2]string{
		{"12000", "12\t000"}, {"12000", "12 000"}, {"12000", "12.000"}, {"12000", "1.2345e3"}, {"12000", ""},
		{"12s", "1 2s"}, {"4096", "4k"}, {"12000", "12m"}, {"12000", "12KB"}, {"12000", "1.2345k"}, {"rate: 200", "rate: 200 KiB"}, {"rate: 200", "rate: "},
	} {
		if _, err := Parse("w.yaml", []byte(strings.Replace(plain, edit[0], edit[1], 1))); err == nil {
			t.Errorf("%q is accepted", edit[1])
		}
	}
	if got := parsed(t, strings.Replace(plain, "summary: s", "summary: reads\twrites", 1)).Summary; got != "reads\twrites" {
		t.Errorf("the summary is %q", got)
	}
	if got := parsed(t, strings.Replace(plain, "4096", "1e6", 1)).Params[1].Type; got != ParamFloat {
		t.Errorf("a default of 1e6 declares the type %s, which changes the hashes of released files", got)
	}
}

func TestArchivedDefinitionKeepsItsHash(t *testing.T) {
	const (
		source = "name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: thread}# own\nvalues: {size: 10\t24}\nphases:\n  - {name: p, mix: {create: 1}, ops: 5}\n"
		hash   = "691cb290db736ea604b753339873ee87698406641c191f6480c85e72cfc753ad" // from an earlier release
	)
	d, err := ParseArchived("w", source, hash)
	if err != nil || d.SHA256() != hash || string(d.Text()) != source {
		t.Fatalf("%v, %v", d, err)
	}
	if _, err := ParseArchived("w", strings.Replace(source, "24", "25", 1), hash); err == nil {
		t.Error("a changed source is accepted")
	}
}

func TestWarmUpOfNoTimeIsOmitted(t *testing.T) {
	d := parsed(t, strings.Replace(valid, "  - name: mix", "  - {name: warm-up, warmup: true, mix: {get: 1}, for: 0s}\n  - name: mix", 1))
	if l, _, err := d.Bind(nil); err != nil || len(l.Phases) != 2 || l.Phases[1].Name != "mix" {
		t.Errorf("%+v, %v", l, err)
	}
}
