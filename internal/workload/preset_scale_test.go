package workload

import (
	"reflect"
	"strings"
	"testing"
)

const scaled = `name: scaled
version: 1
summary: s
source: s
params:
  cluster:
    default: small
    help: h
    scale: nodes
    max: 5000
    presets:
      large: {nodes: 1000, pods: 300, rate: 10000}
      small: {nodes: 50, pods: 15, rate: 5}
      medium: {nodes: 250, pods: 75, rate: 25}
  size: {default: 100, help: h}
  duration: {default: 1s, help: h}
keys: {space: shared, count: $cluster.pods}
values: {size: $size}
phases:
  - {name: load, mix: {put: 1}, rate: $cluster.rate, for: $duration}
`

func parseScaled(t *testing.T, replacements ...string) (*Definition, error) {
	t.Helper()
	return Parse("scaled.yaml", []byte(strings.NewReplacer(replacements...).Replace(scaled)))
}

func TestScaleInterpolatesSettings(t *testing.T) {
	d, err := parseScaled(t)
	if err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]struct {
		canonical string
		pods      int
		rate      float64
	}{
		"1": {"1", 1, 0.1}, "25": {"25", 8, 2.5}, "small": {"small", 15, 5}, "50": {"50", 15, 5}, "110": {"110", 33, 11},
		"625": {"625", 188, 5012.5}, "1e3": {"1000", 300, 10000}, "5_000": {"5000", 1500, 50000},
	} {
		l, params, err := d.Bind(map[string]string{"cluster": value})
		if err != nil {
			t.Errorf("%s: %v", value, err)
		} else if params["cluster"] != want.canonical || l.Keys.Count != want.pods || l.Phases[0].Rate != want.rate {
			t.Errorf("%s is %s with %d keys at %v/s, want %+v", value, params["cluster"], l.Keys.Count, l.Phases[0].Rate, want)
		}
	}
	named, _, _ := d.Bind(map[string]string{"cluster": "medium"})
	if numbered, _, _ := d.Bind(map[string]string{"cluster": "250"}); !reflect.DeepEqual(named, numbered) {
		t.Errorf("250 gives %+v, and medium %+v", numbered, named)
	}
	for _, value := range []string{"0", "-1", "5001", "1e9", "2.5", "smal", "", "NaN", "inf"} {
		if _, err := d.ParamValue("cluster", value); err == nil || !strings.Contains(err.Error(), "small, medium, large") {
			t.Errorf("%q: error %v", value, err)
		}
	}
}

func TestParamNumber(t *testing.T) {
	d, err := parseScaled(t, "default: small", "default: 400")
	if err != nil {
		t.Fatal(err)
	}
	for param, want := range map[string]float64{
		"cluster=medium": 250, "cluster=400": 400, "size=2KiB": 2048, "duration=2ms": 2e6,
		"cluster=smal": 0, "duration=auto": 0, "faults=none": 0, "unknown=1": 0,
	} {
		name, value, _ := strings.Cut(param, "=")
		if got, ok := d.ParamNumber(name, value); got != want || ok != (want > 0) {
			t.Errorf("%s: %v, %t, want %v", param, got, ok, want)
		}
	}
}

func TestInvalidScales(t *testing.T) {
	for name, c := range map[string]struct{ old, with, want string }{
		"unknown setting":   {"scale: nodes", "scale: node", `"node"`},
		"max without scale": {"    scale: nodes\n", "", "`max`"},
		"no presets":        {"size: {default: 100,", "size: {scale: n, default: 100,", "`presets`"},
		"text setting":      {"pods: 15,", "pods: few,", "few"},
		"same number":       {"nodes: 250", "nodes: 50", "the same nodes"},
		"preset above max":  {"max: 5000", "max: 500", "preset large"},
		"default above max": {"default: small", "default: 5001", "5001"},
	} {
		if _, err := parseScaled(t, c.old, c.with); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want one that names %s", name, err, c.want)
		}
	}
}

func TestInvalidConnections(t *testing.T) {
	const head = "name: c\nversion: 1\nsummary: s\nsource: s\nkeys: {space: shared, count: 5}\nvalues: {size: 8}\n" +
		"phases:\n- name: load\n  for: 1s\n  native: true\n  groups:\n  - {name: locks, threads: 2, mix: {lock: 1}}\n  - {name: a, threads: 2, mix: {put: 1}, connection: one}\n"
	for group, want := range map[string]string{
		"mix: {put: 1}, connection: one":                 "",
		"mix: {put: 1}, connection: One!":                "One!",
		"mix: {put: 1}, connection: one, in-flight: 2":   "`in-flight`",
		"mix: {put: 1}, connection: one, target: leader": "`target`",
		"mix: {lock: 1}, connection: two":                "`native`",
	} {
		_, err := Parse("c.yaml", []byte(head+"  - {name: b, threads: 2, "+group+"}\n"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", group, err, want)
		}
	}
}
