package workloaddiff

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

const (
	fill     = "  - {name: fill, warmup: true, mix: {create: 1}, fill: true}\n"
	busy     = "  - {name: busy, mix: {get: 95, put: 5}, for: 10s}\n"
	quiet    = "  - {name: quiet, mix: {get: 1}, for: 1s}\n"
	original = "name: cache\nversion: 1\nkeys: {space: shared, count: 100}\nvalues: {size: 100}\nphases:\n" + fill + busy + quiet
)

func parse(t *testing.T, text string) *workload.Definition {
	t.Helper()
	d, err := workload.Parse("w.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestBetween(t *testing.T) {
	for name, c := range map[string]struct {
		from, to string
		want     []Change
	}{
		"version":   {"version: 1", "version: 2\nsummary: new", nil},
		"notation":  {"{get: 95, put: 5}, for: 10s", "{put: 5, get: 95}, for: 10000ms", nil},
		"size":      {"size: 100", "size: 4KB", []Change{{"values.size", "100 B", "4,000 B"}}},
		"keys":      {"count: 100", "count: 101", []Change{{"keys.count", "100", "101"}}},
		"mix":       {"get: 95, put: 5", "get: 20, put: 80", []Change{{"phases.busy.mix", "put: 5, get: 95", "put: 80, get: 20"}}},
		"timeout":   {"version: 1", "version: 1\ntimeout: 3s", []Change{{"timeout", "", "3s"}}},
		"order":     {busy + quiet, quiet + busy, []Change{{"phases", "fill, busy, quiet", "fill, quiet, busy"}}},
		"new field": {"for: 10s", "for: 10s, think: 5ms", []Change{{"phases.busy.think", "", "5ms"}}},
		"parameter": {
			"count: 100}", "count: $keys}\nparams: {keys: {default: 9, help: keys}}",
			[]Change{{"params.keys", "", "9"}, {"keys.count", "100", "$keys"}},
		},
		"fault": {
			"for: 10s", "for: 10s, faults: [{do: kill, to: leader, at: 2s}]",
			[]Change{{"phases.busy.faults.1", "", "do: kill, at: 2s, to: leader"}},
		},
		"removed phase": {quiet, "", []Change{
			{"phases", "fill, busy, quiet", "fill, busy"},
			{"phases.quiet.for", "1s", ""},
			{"phases.quiet.mix", "get: 1", ""},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			got := Between(parse(t, original), parse(t, strings.Replace(original, c.from, c.to, 1)))
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// The test changes one digit in each line of each shipped workload.
func TestChangesExistExactlyIfTheHashDiffers(t *testing.T) {
	testenv.Slow(t)
	shipped, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range shipped {
		for path, value := range flatten(d).values {
			if strings.ContainsAny(value, `{["`) {
				t.Errorf("%s: %s is raw JSON: %s", d.Ref(), path, value)
			}
		}
		lines := strings.Split(string(d.Text()), "\n")
		for i, line := range lines {
			at := strings.LastIndexAny(line, "12345678")
			if at < 0 || strings.HasPrefix(line, "version:") {
				continue
			}
			edited := slices.Clone(lines)
			edited[i] = line[:at] + string(line[at]+1) + line[at+1:]
			other, err := workload.Parse("w.yaml", []byte(strings.Join(edited, "\n")))
			if err != nil || other.Name != d.Name {
				continue
			}
			changes := Between(d, other)
			if (len(changes) == 0) != (d.SHA256() == other.SHA256()) {
				t.Errorf("%s with %q: changes %q", d.Ref(), edited[i], changes)
			}
		}
	}
}
