package workload

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/load"
)

const sized = `name: sized
version: 1
summary: s
source: s
params:
  size: {default: 100MB, help: h}
  keys: {default: 0, help: h}
  value: {default: 10kB, help: h}
keys: {space: shared, total-size: $size, count: $keys}
values: {size: $value}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true, bulk: true}
  - {name: kill, optional: true, mix: {set: 1}, for: 2s, faults: [{do: kill, to: all, at: 1s}]}
`

func TestTotalSizeSetsTheNumberOfKeys(t *testing.T) {
	d, err := Parse("f", []byte(sized))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		param, value string
		want         int // 0 for an error
	}{
		{"keys", "0", 10_000},
		{"keys", "7", 7},
		{"size", "1GB", 100_000},
		{"size", "1 GiB", 107_375},
		{"size", "0.5GiB", 53_688},
		{"size", "1", 1},
		{"value", "100", 1_000_000},
		{"size", "0", 0},
		{"size", "1G", 0},
		{"size", "2TB", 0},
		{"keys", "-1", 0},
		{"value", "0", 0},
	} {
		l, _, err := d.Bind(map[string]string{c.param: c.value})
		switch {
		case (err != nil) != (c.want == 0):
			t.Errorf("%s=%s: error %v", c.param, c.value, err)
		case err != nil:
		case l.Keys.Count != c.want || !slices.Contains(l.Features(), load.FeatureBulk) || !l.Phases[1].Optional:
			t.Errorf("%s=%s: %+v, want %d keys", c.param, c.value, l, c.want)
		}
	}
}

func TestTotalSizeIsInTheHash(t *testing.T) {
	hashes := map[string]bool{}
	for _, size := range []string{"1MB", "1000 kB", "2MB"} {
		d, err := Parse("f", []byte(strings.NewReplacer("$size", size, "  size: {default: 100MB, help: h}\n", "").Replace(sized)))
		if err != nil {
			t.Fatal(err)
		}
		hashes[d.SHA256()] = true
	}
	if len(hashes) != 2 {
		t.Errorf("%d hashes, want 2", len(hashes))
	}
}

func TestSizedWorkloadFields(t *testing.T) {
	original, err := Parse("f", []byte(sized))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		from, to string
		rejected string // the field that the error names
	}{
		{", bulk: true", "", ""},
		{"optional: true, ", "", ""},
		{"space: shared", "space: thread", "`total-size`"},
		{"optional: true", "bulk: true", "`bulk`"},
		{"bulk: true", "bulk: true, rate: 5", "bulk"},
		{"bulk: true", "optional: true", "`optional`"},
		{"mix: {set: 1}", "groups: [{name: g, threads: 1, mix: {set: 1}, keys: {space: shared, total-size: 1MB}}]", "`total-size`"},
	} {
		d, err := Parse("f", []byte(strings.Replace(sized, c.from, c.to, 1)))
		if c.rejected == "" && (err != nil || d.SHA256() == original.SHA256()) {
			t.Errorf("%q for %q: error %v, or the same hash", c.to, c.from, err)
		}
		if c.rejected != "" && (err == nil || !strings.Contains(err.Error(), c.rejected)) {
			t.Errorf("%q for %q: error %v, want one about %s", c.to, c.from, err, c.rejected)
		}
	}
}
