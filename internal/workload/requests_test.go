package workload

import (
	"strings"
	"testing"
	"time"
)

const withPresets = `name: presets
version: 1
summary: s
source: s
params:
  cluster: {default: small, help: h, presets: {small: {keys: 10, page: 2}, large: {keys: 900, page: 50}}}
keys: {space: shared, count: $cluster.keys}
values: {size: 10}
phases:
  - {name: one, ops: 1, mix: {get: 1}}
  - {name: two, for: 1s, mix: {range: 1, create-leased: 1}, limit: 7, page-size: $cluster.page, ttl: 5s, in-flight: 4, compact-every: 2s}
`

func TestPresetsAndRequestFields(t *testing.T) {
	d, err := Parse("f", []byte(withPresets))
	if err != nil {
		t.Fatal(err)
	}
	l, params, err := d.Bind(map[string]string{"cluster": "large"})
	if err != nil {
		t.Fatal(err)
	}
	if p := l.Phases[1]; len(params) != 1 || l.Keys.Count != 900 || p.PageSize != 50 || p.Limit != 7 || p.TTL != 5*time.Second || l.InFlight() != 4 || p.CompactEvery != 2*time.Second || len(l.Features()) != 3 {
		t.Errorf("%v: %+v uses %v", params, l, l.Features())
	}
	if _, _, err := d.Bind(map[string]string{"cluster": "huge"}); err == nil || !strings.Contains(err.Error(), `"huge" is not one of large, small`) {
		t.Errorf("an unknown preset: %v", err)
	}
	for _, c := range []struct{ from, to, problem string }{ // if a case expects no error, its edit must change the hash
		{"keys: 900", "keys: 901", ""},
		{"limit: 7", "limit: 8", ""},
		{"page-size: $cluster.page", "page-size: 1", ""},
		{"ttl: 5s", "ttl: 6s", ""},
		{"in-flight: 4", "in-flight: 5", ""},
		{"every: 2s", "every: 3s", ""},
		{"default: small", "default: tiny", "not one of large, small"},
		{"page: 50", "pages: 50", "same settings as the first preset: keys, page"},
		{"$cluster.page", "$cluster.size", "whose `presets` set"},
		{"range: 1", "get: 1", "`limit` needs range"},
		{"create-leased: 1", "get: 1", "`ttl` needs create-leased"},
		{"ttl: 5s", "ttl: 5ms", "minimum of 1s"},
		{"every: 2s", "every: -2s", "compact-every"},
		{"in-flight: 4", "in-flight: 0", "not between 1 and 10000"},
		{"ops: 1,", "ops: 1, in-flight: 2,", "set it once"},
		{"mix: {get: 1}", "mix: {lock: 1}, native: true", "one session per thread"},
	} {
		changed, err := Parse("f", []byte(strings.Replace(withPresets, c.from, c.to, 1)))
		if c.problem == "" && (err != nil || changed.SHA256() == d.SHA256()) || c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: error %v, want %q", c.to, err, c.problem)
		}
	}
}
