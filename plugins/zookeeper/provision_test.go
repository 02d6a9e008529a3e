package zookeeper

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestHeapFlags(t *testing.T) {
	places := []driver.Place{{Host: "10.0.0.1"}, {Host: "10.0.0.2"}, {Host: "10.0.0.1"}}
	for name, c := range map[string]struct {
		heap  string
		hosts []string
		want  []string
	}{
		"fixed":            {"2g", nil, []string{"-Xms2g", "-Xmx2g"}},
		"one machine":      {heapAuto, nil, []string{"-Xms512m", "-XX:MaxRAMPercentage=20.0"}},
		"two nodes a host": {heapAuto, []string{"a", "b"}, []string{"-Xms512m", "-XX:MaxRAMPercentage=30.0"}},
	} {
		setup := driver.Setup{Options: map[string]string{"heap": c.heap}, NodeHosts: c.hosts}
		if got := heapFlags(setup, places, 0); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
