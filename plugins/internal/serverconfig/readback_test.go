package serverconfig

import (
	"maps"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestDiffers(t *testing.T) {
	for _, c := range []struct {
		given, effective string
		want             bool
	}{
		{"1000", "500", true},
		{"500", "500", false},
		{`"500"`, "500", false},
		{"0", "1", true},
		{"0", "0s", false},
		{"-1", "4000", false},
		{"1k", "1000", false},
		{"1k", "1024", true},
		{"64MB", "67108864", false},
		{"1Gi", "1073741824", false},
		{"1GiB", "1000000000", true},
		{"2m", "2000000", false},
		{"2m", "120000000000", false},
		{"120s", "2m0s", false},
		{"30", "30000000000", false},
		{"30s", "10s", true},
		{"2s", "2", false},
		{"1100ms", "1.1", false},
		{"2s", "3", true},
		{"1gb", "1073741824", false},
		{"1.1GB", "1126MB", false},
		{"1.1GB", "1GB", true},
		{"0.1234567", "0.123457", false},
		{"10001", "10000", true},
		{"true", "on", false},
		{"true", "off", true},
		{"local", "on", true},
		{"0.5", "0.50", false},
		{"1000000", "1e+06", false},
		{"YES", "yes", false},
		{"true", "false", true},
		{"relative", "yes", false},
		{"WARN", "warn", false},
		{"allkeys-lru", "noeviction", true},
		{"secret", "hidden", false},
		{"permissive", "1", false},
		{"normal 0 0 0", "normal 0 0 0 slave 1 1 60", false},
	} {
		if got := differs(c.given, c.effective); got != c.want {
			t.Errorf("differs(%q, %q) = %v", c.given, c.effective, got)
		}
	}
}

func TestIgnoredMatchesWholePaths(t *testing.T) {
	report := Flatten([]byte(`{"KVMaxValueSize": 5, "ping_max": 2, "Cache": {"EntryFetchRate": 1, "Burst": 3}}`))
	setup := driver.Setup{Options: map[string]string{
		"config.limits.kv_max_value_size": "6",
		"config.cache.entry_fetch_rate":   "2",
		"config.cache.burst":              "3",
		"config.cluster.ping_max":         "9",
	}}
	got := Family{Option: "config.*"}.Ignored(setup, report, "limits.", "")
	want := map[string]string{"config.limits.kv_max_value_size": "5", "config.cache.entry_fetch_rate": "1"}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
